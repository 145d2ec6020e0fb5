import { canonicalText } from '../../../history/canonical.ts';
import { compareIntegers, type Integer, isInteger } from '../../core/operations/integer.ts';
import { type CallTable, NEVER, NONE, pointOf, PointOrder, UNKNOWN, type ValueNumbers } from '../call-table.ts';
import { Blocks, orderBlocks } from './blocks.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

const ACQUIRE = 0;

const USE = 1;

/**
 * Decides a lock with owners in O(n log n), provided that no owner makes two calls at a time. An acquisition and the
 * release by the same owner form a block that no other may interrupt.
 *
 *     owner a   |─ acquire ─|                   |─ release ─|
 *     owner b                  |─ acquire ─|                     |─ release ─|
 *
 * Each owner acquired the lock before the other began to release it, so the blocks conflict (see `blocks.ts`). Had the
 * acquisition by `b` returned after the release by `a` began, the block of `b` would follow that of `a`.
 */
export function checkOwnerMutex(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  if (initial !== null) return inapplicable('the lock is initially held');
  const latestCalls = new Map<number, number>();
  for (let row = 0; row < calls.length; row++) {
    const owner = calls.argumentOf(row);
    const previous = latestCalls.get(owner);
    if (previous !== undefined && !calls.precedes(previous, row))
      return inapplicable(`owner ${canonicalText(values.valueOf(owner))} has concurrent calls`);
    latestCalls.set(owner, row);
  }
  const holds: Hold[] = [];
  const unreleased = new Map<number, Hold>();
  for (let row = 0; row < calls.length; row++) {
    const owner = calls.argumentOf(row);
    const held = unreleased.get(owner);
    if (calls.operationOf(row) === ACQUIRE) {
      if (!calls.hasReturned(row)) continue;
      if (held !== undefined) return violation('double-grant', [owner], []);
      const hold = { owner, acquire: row, release: NONE };
      holds.push(hold);
      unreleased.set(owner, hold);
    } else if (held !== undefined) {
      held.release = row;
      unreleased.delete(owner);
    } else if (calls.hasReturned(row)) return violation('release-without-hold', [owner], []);
  }
  const first = Int32Array.from(holds, ({ acquire }) => calls.endOf(acquire));
  // An owner that never releases the lock holds it forever.
  const last = Int32Array.from(holds, ({ release }) => (release === NONE ? NEVER : calls.startOf(release)));
  const ordered = orderBlocks(new Blocks(first, last));
  if ('conflict' in ordered) {
    const owners = ordered.conflict.map((block) => holds[block]!.owner);
    return violation('double-grant', owners, []);
  }
  const order: number[] = [];
  for (const block of ordered.order) {
    const { acquire, release } = holds[block]!;
    order.push(acquire);
    if (release !== NONE) order.push(release);
  }
  return { kind: 'linearizable', order };
}

/** The rows with which an owner acquired and released the lock. `release` is NONE if it never did. */
interface Hold {
  readonly owner: number;
  readonly acquire: number;
  release: number;
}

/**
 * Decides a lease with fencing tokens in O(n log n). Acquisitions are ordered by token, and so are uses. A token must
 * be issued before it is used or released. Each call takes effect as early as it can: once it and all calls that must
 * precede it have been invoked. If it has returned by then, there is no linearization.
 *
 *     client 0   |─ acquire 1 ─|                                |─ use 1 ─|
 *     client 1                    |─ acquire 2 ─|  |─ use 2 ─|
 *
 * By token, use 1 must precede use 2, but it was invoked after use 2 had returned. The store has accepted a token that
 * was fenced off. The method is our own.
 */
export function checkFencedLease(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  const start = initial as { readonly granted: readonly Integer[]; readonly seen: Integer };
  if (start.granted.length > 0 || start.seen !== 0) return inapplicable('tokens were issued before the history began');
  const idOf = (row: number): number =>
    calls.operationOf(row) === ACQUIRE ? calls.resultOf(row) : calls.argumentOf(row);
  const granted = new Set<Integer>();
  const completed: { readonly row: number; readonly f: number; readonly token: Integer }[] = [];
  for (let row = 0; row < calls.length; row++) {
    if (!calls.hasReturned(row)) {
      if (calls.operationOf(row) === ACQUIRE && calls.resultOf(row) !== UNKNOWN)
        return inapplicable('a token may have been issued');
      continue;
    }
    const id = idOf(row);
    const token = values.valueOf(id);
    if (!isInteger(token)) return inapplicable('a token is not an integer');
    completed.push({ row, f: calls.operationOf(row), token });
    if (calls.operationOf(row) !== ACQUIRE) continue;
    if (token <= 0 || granted.has(token)) return violation('duplicate-token', [id], []);
    granted.add(token);
  }
  completed.sort((a, b) => compareIntegers(a.token, b.token) || a.f - b.f || a.row - b.row);
  const order = new PointOrder(completed.length);
  // The most recently invoked call that must precede the next acquisition (`lastAcquire`) and the next use (`lastUse`).
  let lastAcquire = NONE;
  let lastUse = NONE;
  for (const { row, f, token } of completed) {
    if (f !== ACQUIRE && !granted.has(token)) return violation('phantom-token', [idOf(row)], [row]);
    let before = lastAcquire;
    if (f === USE && lastUse !== NONE && calls.startOf(lastUse) > calls.startOf(before)) before = lastUse;
    if (before !== NONE && calls.precedes(row, before)) {
      const isReuse = f === USE && calls.operationOf(before) === USE;
      return violation(isReuse ? 'fenced-token-used' : 'out-of-order', [idOf(before), idOf(row)], [before, row]);
    }
    const latest = before === NONE || calls.startOf(row) > calls.startOf(before) ? row : before;
    if (f === ACQUIRE) lastAcquire = latest;
    else if (f === USE) lastUse = latest;
    order.place(row, pointOf(calls.startOf(latest)));
  }
  return { kind: 'linearizable', order: order.finish() };
}
