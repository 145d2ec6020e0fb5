import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Plan, PlanRequest } from '../../definition/plan.ts';
import type { SimulateOptions } from '../../definition/run.ts';
import { isExact } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { isViolated } from '../../report/html/report-view.ts';
import { narrateRuns } from '../../report/progress.ts';
import { EXIT_INTERNAL, EXIT_INTERRUPTED, type Terminal } from '../../report/terminal.ts';
import { CaseError, hasRecording } from '../../search/cases/case-file.ts';
import { compareWith, confirmFailure, needsConfirmation } from '../../search/cases/confirm-failure.ts';
import { compareHistories, explainMismatch } from '../../search/cases/explain-mismatch.ts';
import { type OpenedCase, runCase } from '../../search/cases/recorded-case.ts';
import { fileBeside, runAndSave } from '../../search/cases/saved-run.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { runPlan } from '../../search/plans/run-plan.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { withSkippedFaults } from '../../search/plans/skipped-faults.ts';
import { findDivergence, type Trail } from '../../simulation/digest.ts';
import { UsageError } from '../../support/errors.ts';
import { ATTEMPTS_FOLDER } from '../folders.ts';
import { keepCase } from '../run/keep-failures.ts';

/** A plan to run again. */
export interface Subject {
  readonly system: System;
  readonly plan: Plan;
  /** Undefined for a seed. */
  readonly opened?: OpenedCase;
  /** Undefined for a case. */
  readonly request?: PlanRequest;
}

/** The runs of a replay. */
export interface Replayed {
  readonly runs: readonly RunResult[];
  /** The first failing run, or else the last. */
  readonly shown: CheckedRun;
  readonly isSame: boolean;
  /** The last line of the output. */
  readonly conclusion: string;
  /** Set if the replay itself went wrong. */
  readonly code?: number;
}

/** Options of `replayPlan`. */
export interface ReplayOptions {
  /** Directory for runs that cannot be repeated. */
  readonly out: string;
  /** Number of runs, if they take real time. */
  readonly attempts: number;
  readonly isTraced: boolean;
  /** The time at which to stop in a debugger, in microseconds. */
  readonly inspect?: number;
}

/** Runs a plan again, and reports differences and attempts on standard error. Undefined if no run began. */
export function replayPlan(
  subject: Subject,
  options: ReplayOptions,
  terminal: Terminal,
): Promise<Replayed | undefined> {
  return (isExact(subject.system) ? replayExactly : repeat)(subject, options, terminal);
}

/** Compares a run with the recording or, without one, with another run. */
async function replayExactly(
  { system, plan, opened }: Subject,
  { out, isTraced, inspect }: ReplayOptions,
  terminal: Terminal,
): Promise<Replayed> {
  const perform = async (options: SimulateOptions): Promise<CheckedRun> =>
    opened ? runCase(opened, options) : withSkippedFaults(system, await runPlan(system, plan, options));
  const recording = opened && hasRecording(opened.recorded) ? opened.recorded : undefined;
  const first = recording ? undefined : await perform({});
  const expected: Trail = recording ?? first!.run;
  const breakpoint = inspect === undefined ? undefined : { atMicros: inspect, port: process.debugPort };
  const options = { trace: isTraced, ...(breakpoint && { breakpoint }) };
  let shown = await (first && needsConfirmation(system, first)
    ? confirmFailure(system, first, options)
    : perform(options));
  if (needsConfirmation(system, shown) && findDivergence(expected, shown.run) !== undefined)
    shown = first ? compareWith(shown, first.run) : await confirmFailure(system, shown);
  if (shown.run.unreplayable !== undefined) {
    const history = fileBeside(await keepCase(system, out, shown), 'history.jsonl');
    return { runs: [shown.result], shown, isSame: false, conclusion: `history: ${history}` };
  }
  const { digest, events, isSimulated } = shown.run;
  if (breakpoint !== undefined && !isSimulated) throw new UsageError('--inspect applies only to simulated runs.');
  const divergence = findDivergence(expected, shown.run);
  const past = plan.outsideFaultModel === null ? '' : " This run is outside the system's fault model.";
  const same = divergence === undefined ? 'identical to the previous run' : 'different from the previous run';
  const twice = recording ? '' : ' There was no recording to compare with, so the plan was run twice.';
  const conclusion = `${same}: ${events} events, digest ${digest}.${twice}${past}`;
  const replayed = { runs: [shown.result], shown, isSame: divergence === undefined, conclusion };
  if (divergence === undefined) return replayed;
  if (opened !== undefined && digest === expected.digest && events !== expected.events)
    throw new CaseError(
      opened.path,
      `field "events" is ${expected.events}, but the run with this digest has ${events}.`,
    );
  const reasons = opened && recording ? explainMismatch(opened, shown.run) : [];
  const lines = [
    `capcheck: the run differs from the recorded one (digest ${digest}, not ${expected.digest}): ` +
      `the first difference is among events ${divergence.firstEvent} to ${divergence.lastEvent}.`,
    ...reasons,
    ...(opened && recording ? await compareHistories(opened.path, shown.run) : []),
  ];
  terminal.err(`${lines.join('\n  ')}\n`);
  return reasons.length === 0 ? { ...replayed, code: EXIT_INTERNAL } : replayed;
}

/** Runs a plan several times, since the same faults do not always cause the same failure. Undefined if none began. */
async function repeat(
  { system, plan, opened }: Subject,
  { out, attempts }: ReplayOptions,
  terminal: Terminal,
): Promise<Replayed | undefined> {
  const { signal } = terminal;
  const monitored = system.claim.guarantees.map(({ name }) => name);
  const saving = {
    ...narrateRuns(terminal),
    directory: join(out, ATTEMPTS_FOLDER),
    signal,
    monitored,
    isDrawn: !opened,
  };
  const runs: RunResult[] = [];
  let shown: CheckedRun | undefined;
  while (runs.length < attempts && !signal.aborted) {
    const checked = await runAndSave(system, plan, saving);
    runs.push(checked.result);
    terminal.err(`attempt ${runs.length} of ${attempts}: ${checked.result.claimResult.verdict}\n`);
    if (shown === undefined || !isViolated(shown.result)) shown = checked;
    // Gives signal handlers a chance to run.
    await setImmediate();
  }
  if (shown === undefined) return undefined;
  const { directory } = shown.result;
  const count = `${runs.filter(isViolated).length} of ${countOf(runs.length, 'attempt')} violated a guarantee.`;
  const conclusion = directory === undefined ? count : `${count}\nhistory and logs: ${directory}`;
  return { runs, shown, isSame: false, conclusion, ...(signal.aborted && { code: EXIT_INTERRUPTED }) };
}
