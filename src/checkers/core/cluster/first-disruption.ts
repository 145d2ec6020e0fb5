import type { History, Invocation } from '../../../history/history.ts';

/**
 * Index in the history of the first fault; `Infinity` if there is none.
 *
 * @param observations the names of observations that also count, such as membership changes
 */
export function firstDisruption(history: History, ...observations: readonly string[]): number {
  const fault = history.nemesis().find(({ f }) => f.startsWith('start-'));
  return Math.min(fault?.index ?? Infinity, ...observations.map((f) => history.observations(f)[0]?.index ?? Infinity));
}

/** The operations that completed before the first fault; in a run without faults, all that completed. */
export function beforeFaults(history: History): readonly Invocation[] {
  const end = firstDisruption(history);
  return history.invocations.filter(({ completion }) => completion !== undefined && completion.index < end);
}
