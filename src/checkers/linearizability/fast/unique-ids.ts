import type { CallTable } from '../call-table.ts';
import { type FastOutcome, violation } from './fast-checker.ts';

/** Decides a source of identifiers in O(n): any order is a linearization if no identifier was returned twice. */
export function checkUniqueIds(calls: CallTable): FastOutcome {
  const seen = new Map<number, number>();
  const order: number[] = [];
  for (let row = 0; row < calls.length; row++) {
    const id = calls.resultOf(row);
    if (!calls.hasReturned(row)) continue;
    const other = seen.get(id);
    if (other !== undefined) return violation('duplicate-id', [id], [other, row]);
    seen.set(id, row);
    order.push(row);
  }
  return { kind: 'linearizable', order };
}
