import { rmSync } from 'node:fs';
import type { LivePlan } from '../live/live-run.ts';
import { dropFaults } from '../search/shrink/faults.ts';
import type { Shrunk } from '../search/shrink/shrink-plan.ts';
import { type Signature, signaturesOf } from '../search/shrink/signature.ts';
import { ModuleError } from '../search/user-code.ts';
import { guaranteesOf } from '../service/harness/untested-operations.ts';
import { attempt, type LiveSession } from './attempt.ts';
import { type LiveRunResult, problemOf } from './live-result.ts';
import { describePlan } from './run-plans.ts';

export interface LiveShrinkOptions {
  /** The guarantee that every smaller plan must violate. The kind of anomaly may differ, as it does between attempts. */
  readonly guarantee: string;
  /** A plan counts as passing after this many runs without the violation. */
  readonly attempts: number;
  /** Ends the search, and the run in progress. */
  readonly timeLimit: AbortSignal;
  /** Called with each plan that fails, beginning with the original. */
  readonly onFailing: (shrunk: LiveShrunk) => void;
}

/** The smallest plan that failed, with that run. */
export interface LiveShrunk extends Shrunk {
  readonly plan: LivePlan;
  readonly run: LiveRunResult;
  readonly signature: Signature;
}

/**
 * Removes faults from a plan, and the time that they took, as long as it violates the guarantee. Only the runs with a
 * violation are kept on disk.
 *
 * @returns undefined if the original plan did not fail
 * @throws ModuleError if the test itself fails
 */
export async function shrinkLive(
  session: LiveSession,
  original: LivePlan,
  options: LiveShrinkOptions,
): Promise<LiveShrunk | undefined> {
  const { guarantee, attempts, timeLimit, onFailing } = options;
  const signal = AbortSignal.any([timeLimit, ...(session.signal ? [session.signal] : [])]);
  const monitored = guaranteesOf(session.test).filter(({ name }) => name === guarantee);
  let runs = 0;
  const tryPlan = async (plan: LivePlan): Promise<LiveShrunk | undefined> => {
    for (let i = 1; i <= attempts && !signal.aborted; i++) {
      const { result } = await attempt({ ...session, signal, onProgress: undefined }, plan, monitored);
      runs++;
      const problem = problemOf(result);
      if (problem !== undefined) throw new ModuleError(`${problem}\nlogs: ${result.directory}`);
      session.onProgress?.(`run ${runs}: ${describePlan(plan)}, attempt ${i} of ${attempts}: ${result.verdict}`);
      const signature = signaturesOf(result).find((found) => found.guarantee === guarantee);
      if (signature !== undefined) {
        const failing = { plan, run: result, signature, runs, end: 'interrupted' } as const;
        onFailing(failing);
        return failing;
      }
      if (result.verdict !== 'violated' && result.directory !== null)
        rmSync(result.directory, { recursive: true, force: true });
    }
    return undefined;
  };
  const confirmed = await tryPlan(original);
  if (confirmed === undefined) return undefined;
  let best: LiveShrunk = confirmed;
  const pauseMicros = original.faults[0]?.atMicros ?? 0;
  // Removing a chunk can produce a plan that has passed before, and each try costs minutes.
  const passed = new Set<string>();
  let trial = dropFaults.begin(best);
  while (trial !== undefined && !signal.aborted) {
    const key = trial.candidate.faults.map(({ id }) => id).join();
    const failing: LiveShrunk | undefined = passed.has(key)
      ? undefined
      : await tryPlan(compact({ ...trial.candidate, live: best.plan.live }, pauseMicros));
    if (failing === undefined) passed.add(key);
    else best = failing;
    trial = failing === undefined ? trial.onFailure() : trial.onSuccess(failing);
  }
  const end = session.signal?.aborted === true ? 'interrupted' : timeLimit.aborted ? 'budget' : 'minimal';
  return { ...best, runs, end };
}

/** Shortens the time before, between and after the faults to at most `pauseMicros`. Overlaps stay as they are. */
function compact(plan: LivePlan, pauseMicros: number): LivePlan {
  // A plan without faults asks for none, so that it is not vacuous.
  if (plan.faults.length === 0) return { ...plan, preset: 'none' };
  if (pauseMicros === 0) return plan;
  let [busyUntil, removed] = [0, 0];
  const faults = plan.faults.map((fault) => {
    removed += Math.max(0, fault.atMicros - busyUntil - pauseMicros);
    busyUntil = Math.max(busyUntil, fault.atMicros + fault.durationMicros);
    return { ...fault, atMicros: fault.atMicros - removed };
  });
  const durationMicros = Math.min(plan.live.durationMicros, busyUntil + pauseMicros) - removed;
  return { ...plan, faults, live: { ...plan.live, durationMicros } };
}
