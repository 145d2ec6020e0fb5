// Supervised processes are real programs and may be nondeterministic, so we rerun each failure to confirm that it can
// be replayed.
import type { Run, RunOutput, SimulateOptions } from '../../definition/run.ts';
import { canRerun, capabilitiesOf, isExact } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { History } from '../../history/history.ts';
import { formatOperation, parseJson, stringifyJson } from '../../history/json/exact-json.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { clipped } from '../../history/text/plain-text.ts';
import { findDivergence } from '../../simulation/digest.ts';
import { StoppedError } from '../../support/stop.ts';
import { type CheckedRun, checkRun } from '../plans/check-run.ts';
import { completeRun, runPlan } from '../plans/run-plan.ts';

const MAX_ENTRY_LENGTH = 200;

/** Whether a run is a failure that its plan should reproduce, but might not. */
export function needsConfirmation(system: System, { result }: CheckedRun): boolean {
  return capabilitiesOf(system).mayDiverge && isExact(system) && result.claimResult.verdict === 'violated';
}

/** Whether to save a failing run in full, because replaying its plan might give a different result or take minutes. */
export function keepsOriginal(system: System): boolean {
  return capabilitiesOf(system).mayDiverge || !canRerun(system);
}

/**
 * Repeats a run that needs confirmation. The result always keeps the history and verdicts of `first`. If the second run
 * matches, its trace is added. Otherwise the result is marked `unreplayable`.
 */
export async function confirmFailure(
  system: System,
  first: CheckedRun,
  options: SimulateOptions = {},
): Promise<CheckedRun> {
  if (!needsConfirmation(system, first) || first.run.unreplayable !== undefined) return first;
  try {
    return compareWith(first, (await runPlan(system, first.run.plan, options)).run);
  } catch (error) {
    if (error instanceof StoppedError) return first;
    const [reason] = (error instanceof Error ? error.message : String(error)).split('\n');
    return markUnreplayable(first, `ended in an error: ${reason}`);
  }
}

/** Like `confirmFailure`, for a second run that has happened already. */
export function compareWith(first: CheckedRun, second: Run): CheckedRun {
  const divergence = findDivergence(first.run, second);
  if (divergence === undefined) return { ...first, run: { ...second, trace: second.trace ?? first.run.trace } };
  const events = `first differs among events ${divergence.firstEvent} to ${divergence.lastEvent}`;
  return markUnreplayable(first, `${events}; ${describeFirstDifference(first.run.history, second.history)}`);
}

export function describeFirstDifference(first: History, second: History): string {
  const entry = findDifferentEntry(first, second);
  return entry ? `entry ${entry.index} is ${entry.first} here, and ${entry.second} there` : 'its history is the same';
}

/** The first entry that differs between two histories, as it appears in each. */
export function findDifferentEntry(
  first: History,
  second: History,
): { index: number; first: string; second: string } | undefined {
  const linesOf = ({ operations }: History): readonly string[] => [...operations.map(formatOperation), 'absent'];
  const ones = linesOf(first);
  const others = linesOf(second);
  const index = ones.findIndex((line, i) => line !== others[i]);
  if (index < 0) return undefined;
  return { index, first: clipped(ones[index]!, MAX_ENTRY_LENGTH), second: clipped(others[index]!, MAX_ENTRY_LENGTH) };
}

/** @param difference completes "Another run of its plan …" */
export function markUnreplayable({ run, result }: CheckedRun, difference: string): CheckedRun {
  const unreplayable = `The history is real, but cannot be replayed. Another run of its plan ${difference}`;
  const claimResult = { ...result.claimResult, caveats: [...(result.claimResult.caveats ?? []), unreplayable] };
  return { run: { ...run, unreplayable }, result: { ...result, claimResult } };
}

/** A run without its trace, in a form that can pass through threads, queues and results files. */
export interface PackedRun {
  readonly json: string;
}

export function packRun({ history, trace: _, invokedAt, stacks = new Map(), ...rest }: Run): PackedRun {
  const json = stringifyJson({
    ...rest,
    stacks: [...stacks],
    invokedAt: [...invokedAt],
    operations: history.operations,
  });
  return { json };
}

/** Restores a run of `packRun`, and checks it again. */
export function unpackRun(system: System, packed: PackedRun): CheckedRun {
  const { plan, ...output } = parseRun(packed);
  return checkRun(system, completeRun(system, plan, output));
}

export function parseRun({ json }: PackedRun): RunOutput & Pick<Run, 'plan'> {
  const { operations, stacks, invokedAt, ...rest } = parseJson(json) as Pick<Run, 'plan'> & {
    readonly operations: readonly Operation[];
    readonly invokedAt: readonly [number, number][];
    readonly stacks: readonly [number, string][];
  };
  return { ...rest, stacks: new Map(stacks), invokedAt: new Map(invokedAt), history: new History(operations) };
}
