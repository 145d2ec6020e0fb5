import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { type Score, scoreRuns } from '../../checkers/core/claims/scorecard.ts';
import type { Plan } from '../../definition/plan.ts';
import type { Run, SimulateOptions } from '../../definition/run.ts';
import { isExact, systemNamed, usesSupervisor } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { caseCommand, countOf } from '../../history/text/plain-text.ts';
import { writeHistory } from '../../history/write.ts';
import { isViolated } from '../../report/html/report-view.ts';
import type { ResultEntry } from '../../report/reporters/json.ts';
import { describeFailure } from '../../report/reporters/text/failure-text.ts';
import { nameSetting } from '../../report/reporters/text/reproduce.ts';
import { formatScore } from '../../report/reporters/text/scorecard.ts';
import { countMarks } from '../../search/campaign/mark-counts.ts';
import { CaseError, type CaseFile, caseOf, hasRecording, isEdited, writeCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { compareWith, confirmFailure, needsConfirmation } from '../../search/cases/confirm-failure.ts';
import { findDivergence, type Trail } from '../../search/cases/replay.ts';
import { fileBeside, runAndSave, saveRun } from '../../search/cases/saved-run.ts';
import { explanationBeside } from '../../search/explain/explanation.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import { runPlan } from '../../search/plans/run-plan.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { withSkippedFaults } from '../../search/plans/skipped-faults.ts';
import { findAnomaly } from '../../search/shrink/signature.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import { canExplain, changedEngines, openCase, type OpenedCase, runCase } from '../cases/failing-case.ts';
import { ATTEMPTS_FOLDER, type CommandDefinition, DEFAULT_DIRECTORY, type CommandInput } from '../command.ts';
import { UsageError } from '../options/arguments.ts';
import { isSourceFile } from '../options/load-systems.ts';
import { optionNames } from '../options/option.ts';
import { chooseSettings } from '../options/plan-options.ts';
import { PLAN_OPTIONS } from '../options/run-options.ts';
import { refuseFlags, TEST_NAMES } from '../options/table.ts';
import { PROGRAM_OPTIONS, TEST_OPTIONS } from '../options/test-options.ts';
import { narrateRuns } from '../output/progress.ts';
import { EXIT_INTERNAL, EXIT_INTERRUPTED, exitCodeOf } from '../output/terminal.ts';
import { keepCase } from '../run/keep-failures.ts';

export const REPLAY: CommandDefinition<'attempts' | 'out'> = {
  description:
    'Replays a case and compares every event with the recording; a seed, or a case without digests, is run twice. If ' +
    'the runs diverge, reports where. Divergence is an internal error (exit 255), unless the case was recorded by a ' +
    'different code version or its plan was edited. A run in real time cannot be repeated exactly: its plan is run in ' +
    'several attempts, which are saved in --out, and the failing ones are counted.',
  argument: ['<case|system>', 'path of a case file, or a system name or test file with --seed'],
  options: [
    'case',
    'history',
    'trace',
    'inspect',
    'attempts',
    'out',
    'json',
    'seed',
    ...optionNames(PLAN_OPTIONS),
    ...TEST_NAMES,
  ],
  defaults: { attempts: '3', out: DEFAULT_DIRECTORY },
  examples: [
    'capcheck replay reports/cases/CASE.json',
    'capcheck replay reports/cases/CASE.json --case reports/cases/CASE.json    record it again',
    'capcheck replay SYSTEM --seed 7 --faults partition --history run.jsonl',
  ],
  run: replay,
};

type ReplayInput = CommandInput<'attempts' | 'out'>;

/** A plan to run again. */
interface Subject {
  readonly system: System;
  readonly plan: Plan;
  /** Undefined for a seed. */
  readonly opened?: OpenedCase;
}

/** The runs of a replay. */
interface Replayed {
  readonly runs: readonly RunResult[];
  /** The first failing run, or else the last. */
  readonly shown: CheckedRun;
  readonly isSame: boolean;
  /** The last line of the output. */
  readonly conclusion: string;
  /** Set if the replay itself went wrong. */
  readonly code?: number;
}

async function replay(input: ReplayInput): Promise<number> {
  const { flags, terminal } = input;
  const subject = await (flags.seed === undefined ? fromCase(input) : fromSeed(input, flags.seed));
  const { system, opened } = subject;
  const replayed = await (isExact(system) ? replayExactly(subject, input) : repeat(subject, input));
  if (replayed === undefined) return EXIT_INTERRUPTED;
  const { shown } = replayed;
  const { expected, shrunk } = opened?.recorded ?? {};
  if (flags.case !== undefined && isExact(system) && !usesSupervisor(system))
    writeCase(flags.case, { ...caseOf(shown), ...(shrunk && { shrunk }) });
  else if (flags.case !== undefined) await saveRun(system, flags.case, shown, shrunk);
  if (flags.history !== undefined) await writeHistory(flags.history, shown.run.history);
  if (flags.trace !== undefined) writeTrace(flags.trace, shown.run);
  if (replayed.code === EXIT_INTERNAL) return replayed.code;
  if (expected !== undefined && findAnomaly(shown.result.claimResult, expected) === undefined)
    terminal.err(`capcheck: the run does not show the expected anomaly ${expected.kind} of ${expected.guarantee}.\n`);
  const score = scoreRuns(replayed.runs);
  terminal.out(
    flags.json === true ? formatDocument(replayed, score) : formatText(subject, replayed, score, flags.case),
  );
  return replayed.code ?? exitCodeOf(score.verdict);
}

async function fromCase(input: CommandInput): Promise<Subject> {
  const {
    args: [path = ''],
    given,
    load,
  } = input;
  if (isSourceFile(path) || (!existsSync(path) && (await load()).systems.some(({ name }) => name === path)))
    throw new UsageError(`replaying ${path} requires a seed, as in: capcheck replay ${path} --seed 1.`);
  const planned = [...optionNames(PLAN_OPTIONS), ...optionNames(TEST_OPTIONS), ...optionNames(PROGRAM_OPTIONS)];
  refuseFlags(given, planned, 'requires --seed; a case file has its own plan');
  const opened = await openCase(input, path);
  return { system: opened.system, plan: opened.recorded.plan, opened };
}

async function fromSeed({ args, flags, load }: CommandInput, seed: number): Promise<Subject> {
  const catalog = await load();
  const [setting, ...others] = chooseSettings(catalog, args, flags);
  if (setting === undefined || others.length > 0)
    throw new UsageError('replaying a seed requires --faults (see `capcheck list`) or --past-contract.');
  const system = systemNamed(catalog.systems, setting.system);
  return { system, plan: drawPlan(system, { ...setting, seed }) };
}

/** Compares a run with the recording or, without one, with another run. */
async function replayExactly(
  { system, plan, opened }: Subject,
  { flags, given, terminal }: ReplayInput,
): Promise<Replayed> {
  refuseFlags(given, usesSupervisor(system) ? ['attempts'] : ['attempts', 'out'], 'applies only to runs in real time');
  const perform = async (options: SimulateOptions): Promise<CheckedRun> =>
    opened ? runCase(opened, options) : withSkippedFaults(system, await runPlan(system, plan, options));
  const recording = opened && hasRecording(opened.recorded) ? opened.recorded : undefined;
  const first = recording ? undefined : await perform({});
  const expected: Trail = recording ?? first!.run;
  const breakpoint = flags.inspect === undefined ? undefined : { atMicros: flags.inspect, port: process.debugPort };
  const options = { trace: flags.trace !== undefined, ...(breakpoint && { breakpoint }) };
  let shown = await (first && needsConfirmation(system, first)
    ? confirmFailure(system, first, options)
    : perform(options));
  if (needsConfirmation(system, shown) && findDivergence(expected, shown.run) !== undefined)
    shown = first ? compareWith(shown, first.run) : await confirmFailure(system, shown);
  if (shown.run.unreplayable !== undefined) {
    const history = fileBeside(await keepCase(system, flags.out, shown), 'history.jsonl');
    return { runs: [shown.result], shown, isSame: false, conclusion: `history: ${history}` };
  }
  const { digest, events, isSimulated } = shown.run;
  if (breakpoint !== undefined && !isSimulated) throw new UsageError('--inspect applies only to simulated runs.');
  const divergence = findDivergence(expected, shown.run);
  const past = plan.pastContract === null ? '' : " This run is outside the system's fault model.";
  const same = divergence === undefined ? 'identical to the previous run' : 'different from the previous run';
  const conclusion = `${same}: ${events} events, digest ${digest}.${past}`;
  const replayed = { runs: [shown.result], shown, isSame: divergence === undefined, conclusion };
  if (divergence === undefined) return replayed;
  if (opened !== undefined && digest === expected.digest && events !== expected.events)
    throw new CaseError(
      opened.path,
      `field "events" is ${expected.events}, but the run with this digest has ${events}.`,
    );
  const reason = recording && explainMismatch(recording, shown.run);
  terminal.err(
    `capcheck: the run differs from the recorded one (digest ${digest}, not ${expected.digest}): ` +
      `the first difference is among events ${divergence.firstEvent} to ${divergence.lastEvent}.${reason === undefined ? '' : ` ${reason}`}\n`,
  );
  return reason === undefined ? { ...replayed, code: EXIT_INTERNAL } : replayed;
}

/** Why a run may differ from the recorded one, as a sentence; undefined if it must not. */
function explainMismatch(recorded: CaseFile, run: Run): string | undefined {
  const [changed] = changedEngines(recorded, run);
  if (changed !== undefined) return `${changed.role} was recorded with ${changed.before}, but is now ${changed.now}.`;
  if (recorded.codeVersion !== codeVersion())
    return `It was recorded by code version ${recorded.codeVersion}; this is ${codeVersion()}.`;
  if (isEdited(recorded) === true) return 'Its plan was edited.';
  // The code version covers neither indirect dependencies nor modules that are loaded by a computed name.
  if (recorded.plan.runner === 'program')
    return 'The program depends on something outside the simulation, such as a library or a file that has changed.';
  return recorded.plan.runner === 'service' ? 'A service, a package or Node has probably changed since.' : undefined;
}

/** Runs a plan several times, since the same faults do not always cause the same failure. Undefined if none began. */
async function repeat(
  { system, plan, opened }: Subject,
  { flags, given, terminal }: ReplayInput,
): Promise<Replayed | undefined> {
  refuseFlags(given, ['inspect'], 'applies only to exact replays');
  if (system.usesKernelNetwork !== true) refuseFlags(given, ['trace'], 'applies only to simulated runs');
  const { signal } = terminal;
  const monitored = system.claim.guarantees.map(({ name }) => name);
  const saving = {
    ...narrateRuns(terminal),
    directory: join(flags.out, ATTEMPTS_FOLDER),
    signal,
    monitored,
    isDrawn: !opened,
  };
  const runs: RunResult[] = [];
  let shown: CheckedRun | undefined;
  while (runs.length < flags.attempts && !signal.aborted) {
    const checked = await runAndSave(system, plan, saving);
    runs.push(checked.result);
    terminal.err(`attempt ${runs.length} of ${flags.attempts}: ${checked.result.claimResult.verdict}\n`);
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

function writeTrace(path: string, { trace }: Run): void {
  if (trace === undefined) throw new UsageError('--trace applies only to simulated runs.');
  writeAtomically(path, trace.messages.map((message) => `${JSON.stringify(message)}\n`).join(''));
}

function formatText(
  { system, opened }: Subject,
  { shown, conclusion }: Replayed,
  score: Score,
  written: string | undefined,
): string {
  const { result } = shown;
  const shrunk = opened?.recorded.shrunk;
  const failure = { ...shown, ...(shrunk && { shrunk }), ...(opened && explanationBeside(opened.path)) };
  const caseFile = written ?? opened?.path;
  const next = shrunk === undefined ? 'shrink' : 'explain';
  const hasNext = isViolated(result) && caseFile !== undefined && (next === 'shrink' || canExplain(system, shown.run));
  return [
    formatScore(`${nameSetting(result)}, seed ${result.seed}`, score),
    ...(isViolated(result) ? [describeFailure(failure, system)] : []),
    conclusion,
    ...(hasNext ? [`${next}: ${caseCommand(next, caseFile)}`] : []),
    '',
  ].join('\n');
}

/** The output of `capcheck replay --json`: like that of `run`, for one plan. */
export interface ReplayDocument {
  readonly verdict: ResultEntry['verdict'];
  readonly codeVersion: string;
  /** Whether the run is equal to the recorded one; false if it cannot be repeated exactly. */
  readonly isSameRun: boolean;
  readonly digest: string;
  readonly events: number;
  /** One entry, whose `runs` are the attempts. */
  readonly results: readonly ResultEntry[];
}

function formatDocument({ runs, shown: { run, result }, isSame }: Replayed, score: Score): string {
  const { digest, events } = run;
  const { system, variant, preset, pastContract, seed } = result;
  const setting = { system, variant, preset, pastContract, seeds: { first: seed, last: seed } };
  const results = [{ ...setting, ...score, marks: countMarks(runs), failures: [] }];
  const document: ReplayDocument = {
    verdict: score.verdict,
    codeVersion: codeVersion(),
    isSameRun: isSame,
    digest,
    events,
    results,
  };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}
