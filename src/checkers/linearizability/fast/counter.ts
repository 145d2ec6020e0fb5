import { canonicalText } from '../../../history/canonical.ts';
import { IntHeap } from '../../core/int-heap.ts';
import { add, isInteger } from '../../core/operations/integer.ts';
import { amountOf, COUNTER_OPERATIONS, sumAfter } from '../../counter/updates.ts';
import { type CallTable, NEVER, sweepEvents, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

const READ = 0;

/**
 * Checks a counter whose increments are all 1, in O(n log n). We sweep through time and apply each `add` as late as
 * possible: when it returns, or when a `read` that needs it returns. If some increment returned the next value, it goes
 * next. Otherwise we pick the pending `add` that returns first.
 */
export function checkCounter(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  const { f, argument, result, ret, length } = calls;
  if (!isInteger(initial)) return inapplicable("a counter's initial value is not an integer");
  // The value that each call returned, minus the initial value. Doubles are exact in the range that matters.
  const numbers = new Float64Array(length);
  /** Maps each value that an increment returned to that increment's row. */
  const pinned = new Map<number, number>();
  let hasLostUpdate = false;
  for (let row = 0; row < length; row++) {
    const name = COUNTER_OPERATIONS[f[row]!]!;
    const amount = f[row] === READ ? 1 : amountOf(name, values.valueOf(argument[row]!));
    if (amount !== 1) return inapplicable(`a counter is incremented by ${canonicalText(amount)}`);
    const sum = ret[row] === NEVER ? undefined : sumAfter(name, amount, values.valueOf(result[row]!));
    if (sum === undefined) continue;
    if (!isInteger(sum)) return inapplicable(`a counter is read as ${canonicalText(sum)}`);
    numbers[row] = Number(add(sum, -initial));
    if (f[row] === READ) continue;
    hasLostUpdate ||= numbers[row]! < 1 || pinned.has(numbers[row]!);
    pinned.set(numbers[row]!, row);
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
    if (row === undefined || calls.call[row]! > now) return false;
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
      if (pinned.get(numbers[row]!) === row) return undefined;
      if (f[row] !== READ) adds.push(row, ret[row]!);
      else if (ret[row] === NEVER) return undefined;
      else if (numbers[row]! < count) return violation('stale-read', [], [...raising, row]);
      else if (numbers[row] === count) done(row);
      else {
        const others = waiting.get(numbers[row]!);
        if (others === undefined) waiting.set(numbers[row]!, [row]);
        else others.push(row);
      }
      return undefined;
    },
    (row) => {
      if (f[row] === READ && isDone[row] === 0) raising.push(row);
      while (isDone[row] === 0)
        if (!raise(ret[row]!))
          return violation(f[row] === READ && !pinned.has(count + 1) ? 'future-read' : 'non-linearizable', [], [row]);
      return undefined;
    },
  );
  return found ?? { kind: 'linearizable', order };
}
