import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { keepingViolation } from '../../actions/keep-violation.ts';
import { type Score, scoreRuns } from '../../checkers/core/claims/scorecard.ts';
import type { Run } from '../../definition/run.ts';
import { isExact, systemNamed } from '../../definition/systems/look-up.ts';
import { partOf } from '../../history/text/plain-text.ts';
import { writeHistory } from '../../history/write.ts';
import { caseCommand } from '../../report/command-line.ts';
import { DEFAULT_DIRECTORY, REPLAYS_FOLDER } from '../../actions/folders.ts';
import { type FailureCase, isViolated } from '../../report/html/report-view.ts';
import { writeReportPage } from '../../report/html/write-report.ts';
import type { ResultEntry } from '../../report/reporters/json.ts';
import { describeFailure } from '../../report/reporters/text/failure-text.ts';
import { caseName, nameSetting, replayCommand } from '../../report/reporters/text/reproduce.ts';
import { formatScore, notesOf } from '../../report/reporters/text/scorecard.ts';
import { paintVerdict } from '../../report/reporters/text/words.ts';
import { isSourceFile } from '../../actions/run/find-modules.ts';
import { failureOfCase } from '../../actions/run/load-failure.ts';
import { type Replayed, replayPlan, type Subject } from '../../actions/run/replay-plan.ts';
import { EXIT_INTERNAL, EXIT_INTERRUPTED, exitCodeOf } from '../../report/terminal.ts';
import { capabilitiesOf } from '../../runners/runner-of.ts';
import { chooseSettings } from '../../search/campaign/choose-settings.ts';
import { countMarks } from '../../search/campaign/mark-counts.ts';
import { caseOf, writeCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { keepsOriginal } from '../../search/cases/confirm-failure.ts';
import { canExplain } from '../../search/cases/recorded-case.ts';
import { saveRun } from '../../search/cases/saved-run.ts';
import { explanationBeside } from '../../search/explain/explanation.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import { findAnomaly } from '../../search/shrink/signature.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { UsageError } from '../../support/usage-error.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';
import { openCase } from '../options/open-case.ts';
import { optionNames } from '../options/option.ts';
import { PLAN_OPTIONS } from '../options/run-options.ts';
import { refuseFlags, TEST_NAMES } from '../options/table.ts';
import { PROGRAM_OPTIONS, TEST_OPTIONS } from '../options/test-options.ts';

export const REPLAY: CommandDefinition<'attempts' | 'out'> = {
  description:
    'Replays a case or a seed, prints what it violated, and writes its page to --out; with --json, only if --out is given. ' +
    'The default faults of a seed are those of its variant or test, or else the preset `everything`. ' +
    'Compares every event with the recording; a seed, or a case without digests, is run twice. If ' +
    'the runs diverge, reports where, and which programs, files or variables have changed. For a model with the same ' +
    'code and plan, that is an internal error (exit 255). A run in real time cannot be repeated exactly: its plan is run in ' +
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
    'verbose',
    'seed',
    ...optionNames(PLAN_OPTIONS),
    ...TEST_NAMES,
  ],
  defaults: { attempts: '3', out: DEFAULT_DIRECTORY },
  examples: [
    'capcheck replay SYSTEM --seed 25',
    'capcheck replay reports/cases/CASE.json',
    'capcheck replay reports/cases/CASE.json --case reports/cases/CASE.json    record it again',
    'capcheck replay SYSTEM --seed 7 --faults partition --history run.jsonl',
  ],
  run: replay,
};

async function replay(input: CommandInput<'attempts' | 'out'>): Promise<number> {
  const { flags, given, terminal } = input;
  const subject = await (flags.seed === undefined ? fromCase(input) : fromSeed(input, flags.seed));
  const { system, opened } = subject;
  const { runsExperiments, usesKernelNetwork } = capabilitiesOf(system);
  if (isExact(system)) refuseFlags(given, ['attempts'], 'applies only to runs in real time');
  else {
    refuseFlags(given, ['inspect'], 'applies only to exact replays');
    if (!usesKernelNetwork) refuseFlags(given, ['trace'], 'applies only to simulated runs');
  }
  if (flags.json === true) refuseFlags(given, ['verbose'], 'does not apply to --json, which has all statistics');
  const pages = flags.json === true && given.out === undefined ? undefined : join(flags.out, REPLAYS_FOLDER);
  if (pages !== undefined) prepareDirectory(pages);
  // The page of experiments shows their calls, which are in the history.
  const isTraced = flags.trace !== undefined || (pages !== undefined && !runsExperiments);
  const replayed = await replayPlan(subject, { ...flags, isTraced }, terminal);
  if (replayed === undefined) return EXIT_INTERRUPTED;
  const { shown } = replayed;
  const { expected, shrunk } = opened?.recorded ?? {};
  if (flags.case !== undefined && isExact(system) && !keepsOriginal(system))
    writeCase(flags.case, { ...caseOf(system, shown), ...(shrunk && { shrunk }) });
  else if (flags.case !== undefined) await saveRun(system, flags.case, shown, shrunk);
  if (flags.history !== undefined) await writeHistory(flags.history, shown.run.history);
  if (flags.trace !== undefined) writeTrace(flags.trace, shown.run);
  if (replayed.code === EXIT_INTERNAL) return replayed.code;
  if (expected !== undefined && findAnomaly(shown.result.claimResult, expected) === undefined)
    terminal.err(`The case no longer reproduces its anomaly (${expected.kind} of ${expected.guarantee}).\n`);
  const score = scoreRuns(replayed.runs);
  const failure = failureOf(subject, shown);
  const page =
    pages === undefined
      ? undefined
      : ((await keepingViolation(score.verdict, terminal, () => writeReportPage(pages, failure, system))) ?? undefined);
  if (flags.json === true) terminal.out(formatDocument(subject, replayed, score, page));
  else {
    const { schedule } = shown.run.plan;
    const lines = [
      isViolated(shown.result) ? describeFailure(failure, system) : describeVerdict(failure, score),
      ...(flags.verbose === true ? ['', formatScore('all verdicts:', score, system.claim)] : notesOf(score)),
      ...(schedule === undefined ? [] : [`schedule: ${schedule}`]),
      replayed.conclusion,
      `page: ${page ?? 'not written'}`,
      ...suggestNext(subject, shown, flags.case),
    ];
    terminal.out(`${lines.join('\n')}\n`);
  }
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
  const settings = chooseSettings(catalog, args, flags);
  const setting = settings.length === 1 ? settings[0] : settings.find(({ preset }) => preset === 'everything');
  const names = [...new Set(settings.map(({ system }) => system))];
  if (names.length > 1) throw new UsageError(`a seed is replayed on one system; name one of ${names.join(', ')}.`);
  if (setting === undefined)
    throw new UsageError('replaying a seed requires --faults (see `capcheck list`) or --outside-fault-model.');
  const system = systemNamed(catalog.systems, setting.system);
  const request = { ...setting, seed };
  return { system, plan: drawPlan(system, request), request };
}

function writeTrace(path: string, { trace }: Run): void {
  if (trace === undefined) throw new UsageError('--trace applies only to simulated runs.');
  writeAtomically(path, trace.messages.map((message) => `${JSON.stringify(message)}\n`).join(''));
}

function failureOf({ system, opened, request }: Subject, shown: CheckedRun): FailureCase {
  if (opened !== undefined) return failureOfCase(opened, shown, explanationBeside(opened.path).explanation);
  return {
    ...shown,
    caseFile: caseName(shown.result),
    command: replayCommand(system, request!),
    codeVersion: codeVersion(system),
  };
}

/** The verdict of a run without a violation, and the guarantees that it did not test. */
function describeVerdict({ result }: FailureCase, { verdict, guarantees }: Score): string {
  const held = guarantees.filter((guarantee) => guarantee.verdict === 'holds');
  const untested = guarantees.filter((guarantee) => guarantee.verdict === 'vacuous').map(({ name }) => name);
  return (
    `${nameSetting(result)}, seed ${result.seed}: ${paintVerdict(verdict)}\n` +
    `  ${partOf(held.length, guarantees.length, 'guarantee')} held` +
    `${untested.length === 0 ? '' : `; not tested: ${untested.join(', ')}`}.`
  );
}

function suggestNext(
  { system, opened }: Subject,
  { run, result }: CheckedRun,
  written: string | undefined,
): readonly string[] {
  const caseFile = written ?? opened?.path;
  const next =
    opened?.recorded.shrunk?.end !== 'minimal' && !capabilitiesOf(system).runsExperiments ? 'shrink' : 'explain';
  const hasNext = isViolated(result) && caseFile !== undefined && (next === 'shrink' || canExplain(system, run));
  return hasNext ? [`${next}: ${caseCommand(system, next, caseFile)}`] : [];
}

/** The output of `capcheck replay --json`: like that of `run`, for one plan. */
export interface ReplayDocument {
  readonly verdict: ResultEntry['verdict'];
  readonly codeVersion: string;
  /** Whether the run is equal to the recorded one; false if it cannot be repeated exactly. */
  readonly isSameRun: boolean;
  readonly digest: string;
  readonly events: number;
  /** Path of the run's page, if `--out` was given. */
  readonly page?: string;
  /** One entry, whose `runs` are the attempts. */
  readonly results: readonly ResultEntry[];
}

function formatDocument(
  subject: Subject,
  { runs, shown: { run, result }, isSame }: Replayed,
  score: Score,
  page: string | undefined,
): string {
  const { digest, events } = run;
  const { system, variant, preset, outsideFaultModel, seed } = result;
  const setting = { system, variant, preset, outsideFaultModel, seeds: { first: seed, last: seed } };
  const results = [{ ...setting, ...score, marks: countMarks(runs), failures: [] }];
  const document: ReplayDocument = {
    verdict: score.verdict,
    codeVersion: codeVersion(subject.system),
    isSameRun: isSame,
    digest,
    events,
    ...(page !== undefined && { page }),
    results,
  };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}
