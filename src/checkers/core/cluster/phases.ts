import type { History, Invocation } from '../../../history/history.ts';
import type { Delay } from '../../../history/observations.ts';
import { invalidValue } from '../operations/values.ts';
import { isOfCore } from './core.ts';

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

/**
 * Index in the history at which the final phase begins: all faults are healed and the recovery time has passed. This is
 * the nemesis event `final`.
 */
export function finalPhaseStart(history: History): number | undefined {
  return history.nemesis().find(({ f }) => f === 'final')?.index;
}

/**
 * How late writes delayed the final phase; undefined if they didn't.
 *
 * @throws HistoryError if the event `final` describes a delay in another shape
 */
export function finalPhaseDelay(history: History): Delay | undefined {
  const final = history.nemesis().find(({ f }) => f === 'final');
  const { plannedIndex, unsettled }: Partial<Delay> = final?.value ?? {};
  if (final === undefined || (plannedIndex ?? unsettled) === undefined) return undefined;
  if (typeof plannedIndex === 'number' && Array.isArray(unsettled)) return { plannedIndex, unsettled };
  throw invalidValue(final, 'null or { plannedIndex, unsettled }');
}

/**
 * Final-phase invocations of these operations. If only a core of the cluster healed, clients outside it are excluded,
 * since no guarantee covers them.
 */
export function finalInvocations(history: History, ...fs: readonly string[]): readonly Invocation[] {
  const start = finalPhaseStart(history);
  if (start === undefined) return [];
  const isPromised = isOfCore(history);
  const invocations = fs.length === 0 ? history.invocations : history.of(...fs);
  return invocations.filter((invocation) => invocation.invoke.index > start && isPromised(invocation));
}
