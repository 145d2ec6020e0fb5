import { canonicalText } from '../../../history/canonical.ts';
import { type CallTable, NEVER, NONE, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, orderBlocks, violation } from './fast-checker.ts';

const ACQUIRE = 0;

/**
 * Decides a lock with owners in O(n log n), provided that no owner makes two calls at a time. An acquisition and the
 * release by the same owner form a block that no other may interrupt.
 */
export function checkOwnerMutex(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  if (initial !== null) return inapplicable('the lock is initially held');
  const { f, argument, call, ret, length } = calls;
  const previous = new Int32Array(length).fill(NONE);
  const last = new Map<number, number>();
  for (let row = 0; row < length; row++) {
    const owner = argument[row]!;
    previous[row] = last.get(owner) ?? NONE;
    if (previous[row] !== NONE && ret[previous[row]!]! > call[row]!)
      return inapplicable(`owner ${canonicalText(values.valueOf(owner))} has concurrent calls`);
    last.set(owner, row);
  }
  const releases = new Int32Array(length).fill(NONE);
  const blocks: number[] = [];
  for (let row = 0; row < length; row++) {
    const before = previous[row]!;
    const holds = before !== NONE && f[before] === ACQUIRE;
    if (f[row] === ACQUIRE) {
      if (ret[row] === NEVER) continue;
      if (holds) return violation('double-grant', [argument[row]!], []);
      blocks.push(row);
    } else if (holds) releases[before] = row;
    else if (ret[row] !== NEVER) return violation('release-without-hold', [argument[row]!], []);
  }
  const first = Int32Array.from(blocks, (row) => ret[row]!);
  // An owner that never releases the lock holds it forever.
  const final = Int32Array.from(blocks, (row) => (releases[row] === NONE ? NEVER : call[releases[row]!]!));
  const ordered = orderBlocks({ count: blocks.length, first, last: final });
  if ('conflict' in ordered)
    return violation(
      'double-grant',
      ordered.conflict.map((block) => argument[blocks[block]!]!),
      [],
    );
  const order: number[] = [];
  for (const block of ordered.order) {
    order.push(blocks[block]!);
    if (releases[blocks[block]!] !== NONE) order.push(releases[blocks[block]!]!);
  }
  return { kind: 'linearizable', order };
}
