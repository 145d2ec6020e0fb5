import { canonicalText } from '../../../history/canonical.ts';
import { compareIntegers, type Integer, isInteger } from '../../core/operations/integer.ts';
import { type CallTable, NEVER, NONE, pointOf, PointOrder, UNKNOWN, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, orderBlocks, violation } from './fast-checker.ts';

const ACQUIRE = 0;

const USE = 1;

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

/**
 * Decides a lease with fencing tokens in O(n log n). Acquisitions are ordered by token, and so are uses. A token must
 * be issued before it is used or released. Each call takes effect at the latest invocation among the calls that must
 * precede it.
 */
export function checkFencedLease(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  const start = initial as { readonly granted: readonly Integer[]; readonly seen: Integer };
  if (start.granted.length > 0 || start.seen !== 0) return inapplicable('tokens were issued before the history began');
  const tokens: Integer[] = [];
  const granted = new Map<Integer, number>();
  const rows: number[] = [];
  for (let row = 0; row < calls.length; row++) {
    if (calls.ret[row] === NEVER) {
      if (calls.f[row] === ACQUIRE && calls.result[row] !== UNKNOWN)
        return inapplicable('a token may have been issued');
      continue;
    }
    const id = calls.f[row] === ACQUIRE ? calls.result[row]! : calls.argument[row]!;
    const token = values.valueOf(id);
    if (!isInteger(token)) return inapplicable('a token is not an integer');
    tokens[row] = token;
    rows.push(row);
    if (calls.f[row] !== ACQUIRE) continue;
    if (token <= 0 || granted.has(token)) return violation('duplicate-token', [id], []);
    granted.set(token, row);
  }
  rows.sort((a, b) => compareIntegers(tokens[a]!, tokens[b]!) || calls.f[a]! - calls.f[b]! || a - b);
  const order = new PointOrder(rows.length);
  // The most recently invoked call that must precede the next acquisition (`lastAcquire`) and the next use (`lastUse`).
  let lastAcquire = NONE;
  let lastUse = NONE;
  for (const row of rows) {
    const idOf = (other: number): number => (calls.f[other] === ACQUIRE ? calls.result : calls.argument)[other]!;
    if (calls.f[row] !== ACQUIRE && !granted.has(tokens[row]!)) return violation('phantom-token', [idOf(row)], [row]);
    let before = lastAcquire;
    if (calls.f[row] === USE && lastUse !== NONE && calls.call[lastUse]! > calls.call[before]!) before = lastUse;
    if (before !== NONE && calls.call[before]! > calls.ret[row]!) {
      const isReuse = calls.f[row] === USE && calls.f[before] === USE;
      return violation(isReuse ? 'fenced-token-used' : 'out-of-order', [idOf(before), idOf(row)], [before, row]);
    }
    const latest = before === NONE || calls.call[row]! > calls.call[before]! ? row : before;
    if (calls.f[row] === ACQUIRE) lastAcquire = latest;
    else if (calls.f[row] === USE) lastUse = latest;
    order.place(row, pointOf(calls.call[latest]!));
  }
  return { kind: 'linearizable', order: order.finish() };
}
