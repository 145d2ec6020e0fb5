// A take of unknown outcome may have removed any of the items that no call returned. In a stack or a priority queue, no
// matching of those takes and items is always the best, so we try the likeliest one, and one that is too generous.
import { IntHeap } from '../../core/int-heap.ts';
import type { CallTable } from '../call-table.ts';
import { type ItemIntervals, untakenValues } from './collection-items.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

/** An item that is in the collection keeps another from being taken if its rank is below the other's bound. */
interface Blocking {
  readonly rankOf: (item: number) => number;
  readonly boundOf: (item: number) => number;
}

/**
 * Applies a checker that needs to know the take of each item. The result is inapplicable if the takes of unknown outcome
 * are enough for each item by itself, and the likeliest matching fails.
 *
 * @param take the name of the operation
 */
export function checkWithOpenTakes(
  take: string,
  calls: CallTable,
  items: ItemIntervals,
  blocking: Blocking,
  check: (items: ItemIntervals) => FastOutcome,
): FastOutcome {
  if (!items.mayLackTakes) return check(items);
  const likeliest = check(items.withTakes(byUrgency(calls, items, blocking), items.openTakes));
  if (likeliest.kind !== 'violation') return likeliest;

  // What fails even if the earliest take could remove all items fails with every matching.
  const all = Array.from({ length: items.count }, (_, item) => item);
  const earliest = all.map(() => items.openTakes[0]!);
  const generous = check(items.withTakes(all, earliest));
  if (generous.kind === 'violation')
    return violation(generous.anomaly, [...generous.values, ...untakenValues(items)], generous.reads);
  return inapplicable(`a ${take} of unknown outcome may have taken some of the remaining items`);
}

/** The items that nobody took, in the order in which they are in the way of a take. The rest follow. O(n log n). */
function byUrgency(calls: CallTable, items: ItemIntervals, { rankOf, boundOf }: Blocking): readonly number[] {
  const inserted = [...items.sortedBy((item) => items.insertEndOf(item))];
  const untaken = inserted.filter((item) => !items.isTaken(item));
  const takes = [
    ...inserted
      .filter((item) => items.isTaken(item))
      .map((item) => ({ row: items.takeRowOf(item), bound: boundOf(item) })),
    ...items.empties.map((row) => ({ row, bound: Infinity })),
  ];
  const present = new IntHeap();
  const urgent = new Set<number>();
  let next = 0;
  for (const { row, bound } of takes.sort((a, b) => calls.startOf(a.row) - calls.startOf(b.row))) {
    for (; next < untaken.length && items.insertEndOf(untaken[next]!) < calls.startOf(row); next++)
      present.push(untaken[next]!, rankOf(untaken[next]!));
    while (present.size > 0 && rankOf(present.first()!) < bound) urgent.add(present.pop()!);
  }
  return [...urgent.union(new Set(untaken))];
}
