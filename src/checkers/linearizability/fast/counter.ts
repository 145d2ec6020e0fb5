import { canonicalText } from '../../../history/canonical.ts';
import { IntHeap } from '../../core/int-heap.ts';
import { add, type Integer, isInteger } from '../../core/operations/integer.ts';
import { type CallTable, NEVER, sweepEvents, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

const READ = 0;

/**
 * Decides a counter with increments of one, in O(n log n). A sweep over time lets each `add` take effect as late as
 * possible: when it returns, or when a `read` of a higher value returns. Among pending ones, the `add` that returns
 * first takes effect first.
 */
export function checkCounter(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  const { f, argument, result, ret, length } = calls;
  if (!isInteger(initial)) return inapplicable("a counter's initial value is not an integer");
  // The sum of additions so far. Floating-point numbers are exact in the range that matters.
  const numbers = new Float64Array(length);
  for (let row = 0; row < length; row++) {
    if (f[row] === READ && ret[row] === NEVER) continue;
    const value = values.valueOf(f[row] === READ ? result[row]! : argument[row]!) ?? 0;
    if (f[row] === READ ? !isInteger(value) : value !== 1)
      return inapplicable(`a counter is ${f[row] === READ ? 'read as' : 'incremented by'} ${canonicalText(value)}`);
    if (f[row] === READ) numbers[row] = Number(add(value as Integer, -initial));
  }
  let count = 0;
  const order: number[] = [];
  const isDone = new Uint8Array(length);
  const adds = new IntHeap();
  const waiting = new Map<number, number[]>();
  const done = (row: number): void => {
    isDone[row] = 1;
    order.push(row);
  };
  const raise = (): boolean => {
    const row = adds.pop();
    if (row === undefined) return false;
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
      while (isDone[row] === 0) if (!raise()) return violation('future-read', [], [row]);
      return undefined;
    },
  );
  return found ?? { kind: 'linearizable', order };
}
