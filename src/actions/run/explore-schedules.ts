import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { System } from '../../definition/systems/system.ts';
import { caseCommand } from '../../report/command-line.ts';
import {
  describeDeviation,
  describeExploration,
  type Exploration,
  type KeptViolation,
} from '../../report/reporters/text/exhaustive-text.ts';
import { EXIT_INTERRUPTED, exitCodeOf, type Terminal } from '../../report/terminal.ts';
import {
  type CheckedSchedule,
  ExhaustiveTally,
  runEverySchedule,
  type SmallScope,
} from '../../search/campaign/exhaustive.ts';
import { caseOf, writeCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { simulatePlan } from '../../search/plans/run-plan.ts';
import type { ObservedDeviation } from '../../simulation/deviations.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { makeFolderFor } from '../../support/write-atomically.ts';
import { DEFAULT_DIRECTORY } from '../folders.ts';

/** Number of schedules between two checks for an interruption, and between two lines of progress. */
const PAUSE_SCHEDULES = 500;
const PROGRESS_SCHEDULES = 10_000;

interface ExploreOptions {
  readonly variant: string | null;
  readonly scope: SmallScope;
  /** The directory for the case of a violation. */
  readonly out?: string;
  readonly json?: boolean;
}

/** Runs every schedule of a small system until one violates a guarantee, and prints the result. Returns the exit code. */
export async function exploreSchedules(system: System, options: ExploreOptions, terminal: Terminal): Promise<number> {
  const { variant, scope } = options;
  const directory = options.out ?? DEFAULT_DIRECTORY;
  if (options.out !== undefined) prepareDirectory(directory);
  const tally = new ExhaustiveTally();
  tally.isInterrupted = await explore(system, variant, scope, tally, terminal);
  const violation = tally.violation === undefined ? null : keepViolation(system, tally.violation, directory);
  const isComplete = !tally.isInterrupted && violation === null;
  const exploration = { system: system.name, variant, scope, tally, isComplete, violation };
  if (options.json === true)
    terminal.out(`${JSON.stringify(composeDocument(exploration, codeVersion(system)), undefined, 2)}\n`);
  else terminal.out(describeExploration(exploration));
  if (tally.isInterrupted) return EXIT_INTERRUPTED;
  return exitCodeOf(tally.verdict);
}

/** Runs the schedules. Returns true after an interruption. */
async function explore(
  system: System,
  variant: string | null,
  scope: SmallScope,
  tally: ExhaustiveTally,
  terminal: Terminal,
): Promise<boolean> {
  for (const schedule of runEverySchedule(system, variant, scope)) {
    tally.add(schedule);
    if (tally.violation !== undefined) return false;
    if (tally.schedules % PAUSE_SCHEDULES === 0) await setImmediate();
    if (terminal.signal.aborted) return true;
    if (tally.schedules % PROGRESS_SCHEDULES !== 0) continue;
    const { deviations, workload, workloads } = schedule;
    terminal.err(`${tally.schedules} schedules; with ${deviations} faults, workload ${workload + 1} of ${workloads}\n`);
  }
  return false;
}

function keepViolation(system: System, { plan, deviations }: CheckedSchedule, directory: string): KeptViolation {
  const name = [plan.system, ...(plan.variant === null ? [] : [plan.variant]), 'exhaustive', `${deviations}-faults`];
  const caseFile = join(directory, 'cases', `${name.join('-')}.json`);
  const checked = simulatePlan(system, plan);
  makeFolderFor(caseFile);
  writeCase(caseFile, caseOf(system, checked));
  const observed = checked.run.history.operations.filter(
    ({ process, f }) => process === 'nemesis' && f === 'deviation',
  );
  const faults = observed.map(({ value }) => describeDeviation(value as ObservedDeviation));
  return { caseFile, reproduce: caseCommand(system, 'replay', caseFile), faults };
}

function composeDocument(exploration: Exploration, version: string): Readonly<Record<string, unknown>> {
  const { system, variant, scope, tally, isComplete, violation } = exploration;
  const { deviations, ...small } = scope;
  return {
    format: 'capcheck-exhaustive/1',
    codeVersion: version,
    system,
    variant,
    scope: { ...small, faults: deviations, ...tally.deviable },
    verdict: tally.verdict,
    isComplete,
    schedules: tally.schedules,
    workloads: tally.workloads,
    schedulesByFaults: tally.byDeviations,
    guarantees: [...tally.guarantees].map(([name, { runs, exercised }]) => {
      return { name, verdict: tally.verdictOf(runs), runs, exercised };
    }),
    violation,
  };
}
