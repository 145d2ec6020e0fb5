import { canonicalText } from '../../../history/canonical.ts';
import { IntHeap } from '../../core/int-heap.ts';
import { add, isInteger } from '../../core/operations/integer.ts';
import { amountOf, COUNTER_OPERATIONS, sumAfter } from '../../counter/updates.ts';
import { type CallTable, sweepEvents, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

const READ = 0;

/**
 * Checks a counter whose increments are all 1, in O(n log n). We sweep through time and apply each `add` as late as
 * possible: when it returns, or when a `read` that needs it returns. If some increment returned the next value, it goes
 * next. Otherwise we pick the pending `add` that returns first.
 *
 * Neither choice rules out a linearization. The counter never falls, so a low value keeps the most results possible.
 * The adds are interchangeable, so using the first to return leaves those that can wait longest. The method is our own.
 *
 *     client 0   |────────────── add 1 ──────────────|
 *     client 1      |─ read 1 ─|   |─ read 0 ─|
 *
 * When read 1 returns, the pending `add` has to take effect. Read 0 then begins with the counter at 1, so it is stale.
 * With the two reads swapped, the `add` would take effect between them.
 */
export function checkCounter(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  const { length } = calls;
  const isRead = (row: number): boolean => calls.operationOf(row) === READ;
  if (!isInteger(initial)) return inapplicable("a counter's initial value is not an integer");
  // The value that each call returned, minus the initial value. Doubles are exact in the range that matters.
  const counts = new Float64Array(length);
  const countSeenBy = (row: number): number => counts[row]!;
  /** Maps each value that an increment returned to that increment's row. */
  const pinned = new Map<number, number>();
  let hasLostUpdate = false;
  let increments = 0;
  for (let row = 0; row < length; row++) {
    const name = COUNTER_OPERATIONS[calls.operationOf(row)]!;
    const amount = isRead(row) ? 1 : amountOf(name, values.valueOf(calls.argumentOf(row)));
    if (amount !== 1) return inapplicable(`a counter is incremented by ${canonicalText(amount)}`);
    if (!isRead(row)) increments++;
    const sum = calls.hasReturned(row) ? sumAfter(name, amount, values.valueOf(calls.resultOf(row))) : undefined;
    if (sum === undefined) continue;
    if (!isInteger(sum)) return inapplicable(`a counter is read as ${canonicalText(sum)}`);
    counts[row] = Number(add(sum, -initial));
    if (isRead(row)) continue;
    hasLostUpdate ||= countSeenBy(row) < 1 || pinned.has(countSeenBy(row));
    pinned.set(countSeenBy(row), row);
  }
  // A repeated sum proves nothing until all amounts are known to be 1, since a later row may be a decrement.
  if (hasLostUpdate) return violation('lost-update', [], []);
  let count = 0;
  const order: number[] = [];
  const isDone = new Uint8Array(length);
  const adds = new IntHeap();
  const waiting = new Map<number, number[]>();
  const done = (row: number): void => {
    isDone[row] = 1;
    order.push(row);
  };
  const raise = (now: number): boolean => {
    const row = pinned.get(count + 1) ?? adds.pop();
    if (row === undefined || calls.startOf(row) > now) return false;
    done(row);
    count++;
    waiting.get(count)?.forEach(done);
    waiting.delete(count);
    return true;
  };
  // Reads that forced an `add` to take effect before it returned. They prove the value of the counter.
  const raising: number[] = [];
  const found = sweepEvents<FastOutcome>(
    calls,
    (row) => {
      if (pinned.get(countSeenBy(row)) === row) return undefined;
      if (!isRead(row)) adds.push(row, calls.endOf(row));
      else if (!calls.hasReturned(row)) return undefined;
      else if (countSeenBy(row) < count) return violation('stale-read', [], [...raising, row]);
      else if (countSeenBy(row) === count) done(row);
      else {
        const others = waiting.get(countSeenBy(row));
        if (others === undefined) waiting.set(countSeenBy(row), [row]);
        else others.push(row);
      }
      return undefined;
    },
    (row) => {
      if (isRead(row) && isDone[row] === 0) raising.push(row);
      while (isDone[row] === 0) {
        if (raise(calls.endOf(row))) continue;
        const isEarly = isRead(row) && !pinned.has(count + 1) && countSeenBy(row) <= increments;
        return violation(isEarly ? 'future-read' : 'non-linearizable', [], [row]);
      }
      return undefined;
    },
  );
  return found ?? { kind: 'linearizable', order };
}
