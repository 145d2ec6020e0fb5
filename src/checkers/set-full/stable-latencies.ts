import { identityOf } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { NANOS_PER_MILLI } from '../../support/units.ts';
import { listOf, resultOf } from '../core/operations/values.ts';

/**
 * Computes the `stable-latencies` of Jepsen's `set-full` checker, in whole milliseconds, sorted ascending. An element's
 * latency starts when it is first acknowledged or read, and ends at the invocation of the last read that misses it. The
 * latency is 0 if no read misses the element. Elements that the final read misses never became stable and are left out.
 * O(elements × reads).
 */
export function stableLatencies(history: History): readonly number[] {
  const knownNanos = new Map<unknown, number>();
  const know = (element: unknown, nanos: number): void => {
    if (nanos < (knownNanos.get(element) ?? Infinity)) knownNanos.set(element, nanos);
  };
  for (const add of history.of('add', 'broadcast'))
    if (add.outcome === 'ok') know(identityOf(add.invoke.value), resultOf(add).time);
  const reads = history.of('read').filter(({ outcome }) => outcome === 'ok');
  for (const read of reads)
    for (const element of listOf(resultOf(read))) know(identityOf(element), resultOf(read).time);

  const latencies: number[] = [];
  let stable: readonly unknown[] | undefined;
  for (const read of reads.toReversed()) {
    const found = new Set(listOf(resultOf(read)).map(identityOf));
    stable = (stable ?? [...found]).filter((element) => {
      if (found.has(element)) return true;
      latencies.push(Math.max(0, Math.floor((read.invoke.time - knownNanos.get(element)!) / NANOS_PER_MILLI)));
      return false;
    });
  }
  return [...(stable ?? []).map(() => 0), ...latencies.sort((a, b) => a - b)];
}
