// Finds the items that make a check fail by rerunning it on sublists. This works even if it only returns `false`.
import { partitionPoint } from '../../../support/binary-search.ts';
import type { Source } from './invariant-context.ts';

/** If a failure needs more items than this, as a wrong sum does, listing them doesn't explain it. */
const MAX_ITEMS = 4;

/** Positions of selected list items, keyed by source. */
export type Positions = ReadonlyMap<string, ReadonlySet<number>>;

/** Items of one list that suffice to make a check fail. */
export interface Counterexample {
  readonly source: Source;
  readonly positions: readonly number[];
}

/**
 * Narrows each list that the check read down to a few items that make it fail. A list is skipped if the check also
 * fails when that list is empty, since the check is then looking for a missing item.
 */
export function findCounterexamples(
  sources: ReadonlyMap<string, Source>,
  resultWith: (only: Positions) => 'passed' | 'failed' | 'invalid',
): readonly Counterexample[] {
  const chosen = new Map<string, ReadonlySet<number>>();
  return [...sources].flatMap(([key, source]) => {
    const resultOf = (positions: readonly number[]): string => resultWith(new Map(chosen).set(key, new Set(positions)));
    if (source.items.length === 0 || resultOf([]) !== 'passed') return [];
    const positions = earliestFailing(source.items.length, (some) => resultOf(some) === 'failed');
    if (positions === undefined) return [];
    chosen.set(key, new Set(positions));
    return [{ source, positions }];
  });
}

/**
 * Finds up to `MAX_ITEMS` items that make the check fail together. The last item of the shortest failing prefix must be
 * one of them, so keep it and repeat the binary search on the items before it.
 */
function earliestFailing(
  length: number,
  fails: (positions: readonly number[]) => boolean,
): readonly number[] | undefined {
  const needed: number[] = [];
  for (let end = length; end > 0 && needed.length < MAX_ITEMS;) {
    end = partitionPoint(0, end - 1, (last) => !fails([...Array(last + 1).keys(), ...needed]));
    needed.unshift(end);
    if (fails(needed)) return needed;
  }
  return undefined;
}
