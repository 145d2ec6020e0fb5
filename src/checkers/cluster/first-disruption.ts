import { readFaultIntervals } from './fault-states.ts';
import { fieldsOf, resultOf } from '../values.ts';
import type { History, Invocation } from '../../history/history.ts';

/** Index in the history of the first fault or membership change; `Infinity` if there is none. */
export function firstDisruption(history: History): number {
  const fault = history.nemesis().find(({ f }) => f.startsWith('start-'));
  const order = history.observations('join').concat(history.observations('leave'));
  return Math.min(fault?.index ?? Infinity, ...order.map(({ index }) => index));
}

/** A time limit that servers report in their `objective`, in nanoseconds; `Infinity` if they report none. */
export function statedNanos(history: History, limit: 'staleMicros' | 'repeatMicros' | 'evacuationMicros'): number {
  const [stated] = history.observations('objective');
  const micros = stated && fieldsOf(stated, `{ ${limit} }`)[limit];
  return typeof micros === 'number' ? micros * 1000 : Infinity;
}

/** Whether no fault but the harmless kinds was active during an operation, or for some time before it. */
export function isUndisturbed(
  history: History,
  beforeNanos: number,
  harmless: readonly string[] = [],
): (operation: Invocation) => boolean {
  const faults = readFaultIntervals(history, harmless);
  return (operation) =>
    faults.every(({ from, until }) => from > resultOf(operation).time || until < operation.invoke.time - beforeNanos);
}
