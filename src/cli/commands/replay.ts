import { caseCommand } from '../../text/plain-text.ts';
import type { Command } from 'commander';
import { type Score, scoreRuns } from '../../claims/scorecard.ts';
import { writeHistory } from '../../history/write.ts';
import type { ReportedFailure } from '../../report/case/case-view.ts';
import type { ResultEntry } from '../../reporters/json.ts';
import { describeFailure } from '../../reporters/text/failure-text.ts';
import { nameSetting } from '../../reporters/text/reproduce.ts';
import { formatScore } from '../../reporters/text/scorecard.ts';
import type { Breakpoint } from '../../search/breakpoint.ts';
import {
  CaseError,
  type CaseFile,
  caseOf,
  hasRecording,
  isEdited,
  readLiveCase,
  writeCase,
} from '../../search/case-file.ts';
import { codeVersion } from '../../search/code-version.ts';
import { drawPlan } from '../../search/draw-plan.ts';
import { explanationBeside } from '../../search/explain/explanation.ts';
import { countMarks } from '../../search/mark-counts.ts';
import { findDivergence, type Trail } from '../../search/replay.ts';
import { type CheckedRun, type ObserverOptions, runPlan } from '../../search/run-plan.ts';
import type { ShrunkFrom } from '../../search/shrink/shrunk-from.ts';
import { findAnomaly, type Signature } from '../../search/shrink/signature.ts';
import { isHosted, type Run } from '../../search/simulate.ts';
import { writeAtomically } from '../../write-atomically.ts';
import { addOptions, type OptionEntry, parseSeed, UsageError } from '../arguments.ts';
import { isSourceFile } from '../source-file.ts';
import { changedEngines, openCase, requireFlagsFor, runCase } from '../failing-case.ts';
import { chooseSettings, PLAN_OPTIONS, type PlanOptions } from '../plan-options.ts';
import { EXIT_INTERNAL, exitCodeOf, type Terminal } from '../terminal.ts';
import type { Catalog, LoadCatalog } from '../../search/catalog.ts';
import type { System } from '../../system/system.ts';
import { isRealTime, systemNamed } from '../../system/look-up.ts';
import { withSkippedFaults } from '../../search/skipped-faults.ts';

interface ReplayOptions extends PlanOptions {
  readonly seed?: string;
  readonly history?: string;
  readonly case?: string;
  readonly trace?: string;
  readonly inspect?: string;
  readonly attempts?: string;
  readonly json?: true;
}

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--seed <n>', help: 'run a system with this seed instead of replaying a case file' },
  ...PLAN_OPTIONS,
  {
    flags: '--case <file>',
    help: 'save the run as a case file for `capcheck shrink` and `explain`; pass the path of CASE to re-record it',
  },
  { flags: '--history <file>', help: 'write the history, one operation per line' },
  {
    flags: '--trace <file>',
    help: 'write every message as a JSON line, with the times at which it was sent and delivered or lost',
  },
  {
    flags: '--inspect <ms>',
    help: 'wait for a debugger, and stop before the first event at or after this time, in milliseconds as on the page',
  },
  { flags: '--attempts <n>', help: 'for the case of a live run: number of runs (default: 3)' },
  { flags: '--json', help: 'print the result as JSON' },
];

export function addReplay(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('replay')
    .summary('replay a case or a seed')
    .description(
      'Replays a case and compares every event with the recording; a seed, or a case without digests, is run ' +
        'twice. If the runs diverge, reports where. Divergence is an internal error (exit 255), unless the case ' +
        'was recorded by a different code version or its plan was edited. The case of a live run cannot be repeated ' +
        'exactly: its faults are injected again in several attempts, and the failing ones are counted.',
    )
    .argument('<case|system>', 'path of a case file, or a system name or test file with --seed');
  addOptions(command, OPTIONS).action(async (subject: string, options: ReplayOptions) => {
    const live = readLiveCase(subject);
    requireFlagsFor(live, command, ['attempts']);
    if (live !== undefined)
      exit(await (await import('../live-case.ts')).replayLiveCase(subject, live, options, terminal));
    else exit(await replay(await load(), subject, options, terminal));
  });
}

/** A plan to run again, with the recorded digests. */
interface Subject {
  readonly system: System;
  readonly run: (options: ObserverOptions) => CheckedRun;
  readonly expected: Trail;
  /** Why the run may differ from the recorded one, as a sentence. */
  readonly explainMismatch?: (run: Run) => string | undefined;
  /** The anomaly that the case expects. */
  readonly anomaly?: Signature | undefined;
  /** The record of shrinking, if the case was shrunk. */
  readonly shrunk?: ShrunkFrom | undefined;
}

function shrunkOf(shrunk: ShrunkFrom | undefined): { readonly shrunk?: ShrunkFrom } {
  return shrunk === undefined ? {} : { shrunk };
}

async function replay(catalog: Catalog, name: string, options: ReplayOptions, terminal: Terminal): Promise<number> {
  const breakpoint = options.inspect === undefined ? undefined : parseBreakpoint(options.inspect);
  const { system, run, expected, explainMismatch, anomaly, shrunk } =
    options.seed === undefined ? fromCase(catalog, name, options) : fromSeed(catalog, name, options.seed, options);
  const checked = run({ trace: options.trace !== undefined, ...(breakpoint && { breakpoint }) });
  const divergence = findDivergence(expected, checked.run);
  if (options.case !== undefined) writeCase(options.case, { ...caseOf(checked), ...shrunkOf(shrunk) });
  if (options.history !== undefined) await writeHistory(options.history, checked.run.history);
  if (options.trace !== undefined) writeTrace(options.trace, checked);
  if (divergence !== undefined) {
    const { firstEvent, lastEvent } = divergence;
    const mismatchReason = isRealTime(system)
      ? 'The program runs in real time, so each run differs.'
      : explainMismatch?.(checked.run);
    if (options.seed === undefined && checked.run.digest === expected.digest && checked.run.events !== expected.events)
      throw new CaseError(
        name,
        `field "events" is ${expected.events}, but the run with this digest has ${checked.run.events}.`,
      );
    terminal.err(
      `capcheck: the run differs from the recorded one (digest ${checked.run.digest}, not ${expected.digest}): ` +
        `the first difference is among events ${firstEvent} to ${lastEvent}.${mismatchReason === undefined ? '' : ` ${mismatchReason}`}\n`,
    );
    if (mismatchReason === undefined) return EXIT_INTERNAL;
  }
  if (anomaly !== undefined && findAnomaly(checked.result.claimResult, anomaly) === undefined)
    terminal.err(`capcheck: the run does not show the expected anomaly ${anomaly.kind} of ${anomaly.guarantee}.\n`);
  const known = options.seed === undefined ? explanationBeside(name) : {};
  print(system, { ...checked, ...shrunkOf(shrunk), ...known }, options, divergence === undefined, terminal);
  const kept = options.case ?? (options.seed === undefined ? name : undefined);
  if (
    options.json !== true &&
    checked.result.claimResult.verdict === 'violated' &&
    kept !== undefined &&
    !isRealTime(system)
  )
    terminal.out(`${nextStep(kept, shrunk)}\n`);
  return exitCodeOf(checked.result.claimResult.verdict);
}

function parseBreakpoint(millis: string): Breakpoint {
  if (!/^\d[\d,]*(\.\d+)?$/.test(millis))
    throw new UsageError(`--inspect expects a time in milliseconds, such as 1520.25, not "${millis}".`);
  return { atMicros: Math.round(Number(millis.replaceAll(',', '')) * 1000), port: process.debugPort };
}

/** The next command for a failing case: `shrink`, then `explain`. */
function nextStep(path: string, shrunk: ShrunkFrom | undefined): string {
  const command = shrunk === undefined ? 'shrink' : 'explain';
  return `${command}: ${caseCommand(command, path)}`;
}

function fromCase({ systems }: Catalog, path: string, options: ReplayOptions): Subject {
  if (isSourceFile(path) || systems.some(({ name }) => name === path))
    throw new UsageError(`replaying ${path} requires a seed, as in: capcheck replay ${path} --seed 1.`);
  const given = [
    ['--variant', options.variant],
    ['--faults', options.faults],
    ['--scenario', options.scenario],
    ['--ops', options.ops],
    ['--past-contract', options.pastContract],
  ];
  const [flag] = given.find(([, value]) => value !== undefined) ?? [];
  if (typeof flag === 'string') throw new UsageError(`${flag} requires --seed; a case file has its own plan.`);
  const recorded = openCase(systems, path);
  const system = systemNamed(systems, recorded.plan.system);
  const subject = {
    system,
    run: runCase.bind(undefined, system, path, recorded),
    anomaly: recorded.expected,
    shrunk: recorded.shrunk,
  };
  return hasRecording(recorded)
    ? { ...subject, expected: recorded, explainMismatch: (run) => mismatchReasonOf(system, recorded, run) }
    : { ...subject, expected: subject.run().run };
}

function mismatchReasonOf(system: System, recorded: CaseFile, run: Run): string | undefined {
  const [changed] = changedEngines(recorded, run);
  if (changed !== undefined) return `${changed.role} was recorded with ${changed.before}, but is now ${changed.now}.`;
  if (recorded.codeVersion !== codeVersion())
    return `It was recorded by code version ${recorded.codeVersion}; this is ${codeVersion()}.`;
  if (isEdited(recorded) === true) return 'Its plan was edited.';
  // The code version covers neither indirect dependencies nor modules that are loaded by a computed name.
  if (system.program !== undefined)
    return 'The program depends on something outside the simulation, such as a library or a file that has changed.';
  return isHosted(system) ? 'A service, a package or Node has probably changed since.' : undefined;
}

/** Runs the plan twice and compares both runs, since there is no recorded one. */
function fromSeed(catalog: Catalog, name: string, seed: string, options: ReplayOptions): Subject {
  const [setting, ...others] = chooseSettings(catalog, [name], options);
  if (setting === undefined || others.length > 0)
    throw new UsageError('replaying a seed requires --faults PRESET (see `capcheck list`) or --past-contract.');
  const system = systemNamed(catalog.systems, setting.system);
  const plan = drawPlan(system, { ...setting, seed: parseSeed('--seed', seed) });
  return {
    system,
    run: (how) => withSkippedFaults(system, runPlan(system, plan, how)),
    expected: runPlan(system, plan).run,
  };
}

function writeTrace(path: string, { run }: CheckedRun): void {
  writeAtomically(path, (run.trace?.messages ?? []).map((message) => `${JSON.stringify(message)}\n`).join(''));
}

function print(
  system: System,
  checked: ReportedFailure & CheckedRun,
  options: ReplayOptions,
  isSame: boolean,
  terminal: Terminal,
): void {
  const { result, run } = checked;
  const score = scoreRuns([result]);
  if (options.json === true) {
    terminal.out(`${JSON.stringify(composeReplay(checked, score, isSame), undefined, 2)}\n`);
    return;
  }
  const past = result.pastContract === null ? '' : " This run is outside the system's fault model.";
  terminal.out(`${formatScore(`${nameSetting(result)}, seed ${result.seed}`, score)}\n`);
  if (result.claimResult.verdict === 'violated') terminal.out(`${describeFailure(checked, system)}\n`);
  const same = isSame ? 'identical to the previous run' : 'different from the previous run';
  terminal.out(`${same}: ${run.events} events, digest ${run.digest}.${past}\n`);
}

/** The output of `capcheck replay --json`: like that of `run`, for one run. */
export interface ReplayDocument {
  readonly verdict: ResultEntry['verdict'];
  readonly codeVersion: string;
  /** Whether the run is equal to the recorded one. */
  readonly isSameRun: boolean;
  readonly digest: string;
  readonly events: number;
  readonly results: readonly ResultEntry[];
}

function composeReplay({ run, result }: CheckedRun, score: Score, isSameRun: boolean): ReplayDocument {
  const { digest, events } = run;
  const { system, variant, preset, pastContract, seed } = result;
  const setting = { system, variant, preset, pastContract, seeds: { first: seed, last: seed } };
  const entry = { ...setting, ...score, marks: countMarks([result]), failures: [] };
  return { verdict: score.verdict, codeVersion: codeVersion(), isSameRun, digest, events, results: [entry] };
}
