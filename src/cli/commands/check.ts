import { existsSync, statSync, writeFileSync } from 'node:fs';
import type { Command } from 'commander';
import { cycleToDot } from '../../checkers/isolation/cycle-to-dot.ts';
import type { Guarantee } from '../../checkers/guarantee.ts';
import { overallVerdict, type VerdictKind } from '../../checkers/verdict.ts';
import { labelFindings, labelSource } from '../../claims/labels.ts';
import type { History } from '../../history/history.ts';
import { type AssumedTimeUnit, type TimeUnit } from '../../history/clock.ts';
import { stringifyDocument } from '../../history/json/exact-json.ts';
import { STANDARD_INPUT } from '../../history/source.ts';
import { locateInFile, readHistory } from '../../history/read.ts';
import { SAMPLE_RECORDS } from '../../history/input.ts';
import { isEtcdReport, resolveHistoryPath } from '../../history/run-folder.ts';
import { historyFile } from '../history-file.ts';
import { loadSpec } from '../load-spec.ts';
import { inferCheck } from '../infer-check.ts';
import { chooseCheck, isCustomSpec } from '../choose-check.ts';
import { EXIT_INTERRUPTED, exitCodeOf, type Terminal } from '../terminal.ts';
import { addOptions, UsageError } from '../arguments.ts';
import type { ExplainedFindings } from '../circumstances.ts';
import { formatFindings } from '../findings-text.ts';
import { withProgressLines } from '../still-working.ts';
import { WriteError, writingTo } from '../../write-atomically.ts';
import type { LoadCatalog } from '../../search/catalog.ts';
import type { Check, CheckOptions, Finding } from '../check-types.ts';
import { formatProgress, outageOption, progressGuarantees } from '../progress-check.ts';
import { type Progress, progressOf } from '../../checkers/progress/measure-progress.ts';
import { OutcomeLog } from '../../history/outcome-log.ts';
import { groupBy } from '../../group-by.ts';
import { locate } from '../../history/history-error.ts';
import { CHECK_OPTIONS } from '../check-options.ts';
import type { Stop } from '../online/check-online.ts';
import { type FollowFlags, type LiveInput, liveInputOf } from '../online/live-input.ts';
import type { RecentEntries } from '../online/recent-entries.ts';

export function addCheck(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('check')
    .summary('check recorded histories')
    .description(
      'Checks histories recorded by capcheck or other tools (JSON lines, JSON, EDN, Jepsen logs) against a ' +
        "sequential specification, an isolation level, a workload's guarantees, or a system's claim.",
    )
    .argument(
      '<file...>',
      'history files, or directories of Jepsen runs, Maelstrom runs or etcd robustness reports; .gz files are ' +
        'decompressed, and - is standard input, which is checked as it arrives',
    );
  addOptions(command, CHECK_OPTIONS).action(async (files: readonly string[], options: CheckCommandOptions) => {
    const paths = files
      .map((file) => (file === '-' ? STANDARD_INPUT : options.follow ? file : resolveHistoryPath(file)))
      // All client files of an etcd report resolve to the same history.
      .filter((path, i, all) => all.indexOf(path) === i || !isEtcdReport(path));
    const hasSteps = (options.spec ?? options.isolation) !== undefined;
    const text = hasSteps ? 'still checking; --steps limits the search' : 'still checking';
    const isLarge = options.follow ?? (mayBeLarge(paths) || isCustomSpec(options.spec ?? ''));
    exit(
      await withProgressLines({ text, isLarge }, (status) =>
        check(load, paths, options, terminal, liveInputOf(paths, options, status)),
      ),
    );
  });
}

interface CheckCommandOptions extends CheckOptions, FollowFlags {
  readonly out?: string;
  readonly json?: true;
}

/** The findings on one file. */
interface FileResult {
  readonly file: string;
  readonly verdict: VerdictKind;
  readonly guarantees: readonly Finding[];
  readonly progress: Progress;
  /** The inferred options, such as the unit of time, and the fields that were not checked; absent if there are none. */
  readonly assumed?: readonly string[];
  /** Present if an online check did not read its input to the end. */
  readonly stopped?: Stop;
}

/** The findings on one file before they are explained. An online check adds the entries that it has kept. */
interface Checked {
  readonly findings: readonly Finding[];
  readonly recent?: RecentEntries;
  readonly stopped?: Stop;
}

const STOPPED_NOTE =
  '  note: stopped at the first violation; to list all, save the history (tee FILE) and check the complete file\n';

/** A file with its check. */
interface Job extends Check {
  readonly file: string;
  /** Valid after the file has been read. */
  readonly assumed: () => readonly string[];
  /** The progress of the history, and the findings on it. Valid after the file has been read. */
  readonly progress: () => Progress;
  readonly checkProgress: () => readonly Finding[];
  /** Names of the guarantees about progress. */
  readonly required: readonly string[];
}

const UNIT_NAMES: Readonly<Record<TimeUnit, string>> = {
  ns: 'nanoseconds',
  us: 'microseconds',
  ms: 'milliseconds',
  s: 'seconds',
};

async function prepareJob(
  file: string,
  options: CheckOptions,
  load: LoadCatalog,
  terminal: Terminal,
  input?: LiveInput,
): Promise<Job> {
  const inferred = await inferCheck(file, options);
  const assumed = new Set(inferred === undefined ? [] : [inferred.assumption]);
  const dependsOnUnit = /\D/.test(options.maxStaleness ?? '') || (options.maxRecovery ?? options.settle) !== undefined;
  if (input !== undefined && dependsOnUnit && options.timeUnit === undefined) input.minHeadLines = SAMPLE_RECORDS;
  const onAssumedTimeUnit = ({ unit, isConventional }: AssumedTimeUnit): void => {
    if (dependsOnUnit || !isConventional) assumed.add(`times are in ${UNIT_NAMES[unit]}; if not, set --time-unit`);
  };
  const fields = new Set<string>();
  let outcomes = new OutcomeLog();
  const onOutcomes = (read: OutcomeLog): void => {
    outcomes = read;
  };
  const onEarlyVerdict = (text: string): void => terminal.err(`${file}: ${text}\n`);
  const chosen = await chooseCheck({ ...options, ...inferred?.options }, load, {
    onAssumedTimeUnit,
    onOtherField: (name) => fields.add(name),
    onOutcomes,
    ...outageOption(options),
    onEarlyVerdict,
    loadSpec,
    ...(input && { live: () => input.take() }),
  });
  const { claim, rejections = [] } = chosen;
  const counted = {
    ...(options.only && { fs: options.only }),
    expectedErrors: [...rejections, ...(options.expectedError ?? [])],
    operations: claim.operations,
  };
  const required = await progressGuarantees(options, counted, claim.guarantees.length === 0);
  return {
    ...chosen,
    claim: { ...claim, guarantees: [...claim.guarantees, ...required] },
    file,
    // The guarantees of a system may read any field that it records.
    assumed: () => [...assumed, ...(options.claim === undefined ? describeAnnotations(fields, claim.guarantees) : [])],
    progress: () => progressOf(outcomes, counted),
    checkProgress() {
      try {
        return required.map(({ name, checkLog }) => ({ name, verdict: checkLog(outcomes) }));
      } catch (error) {
        throw locate(error, { file });
      }
    },
    required: required.map(({ name }) => name),
  };
}

/** Names the fields of operations that none of the guarantees reads, so that a misspelt `final?` does not go unnoticed. */
function describeAnnotations(fields: ReadonlySet<string>, guarantees: readonly Guarantee[]): readonly string[] {
  const unread = [...fields].filter((name) => !guarantees.some((one) => one.fields?.includes(name) === true));
  if (unread.length === 0 || guarantees.length === 0) return [];
  const names = unread.map((name) => (name === 'error' ? '"error" of an ok' : JSON.stringify(name))).join(', ');
  return [`these fields are annotations, which the check does not read: ${names}`];
}

/** Writes the report page of a history and returns its path. */
async function writePage(
  directory: string,
  { file, spec, claim, progress }: Job,
  history: History,
  guarantees: readonly Finding[],
): Promise<string> {
  const { writeHistoryPage } = await import('../../report/write-report.ts');
  return writeHistoryPage(directory, {
    name: file,
    history,
    guarantees,
    ...(spec === undefined ? {} : { spec }),
    claim,
    progress: progress(),
  });
}

/** The verdict on a file. Progress is no evidence of safety, nor the reverse, so each must hold by itself. */
function verdictOfFile(findings: readonly Finding[], { required }: Job): VerdictKind {
  const groups = groupBy(findings, ({ name }) => (required.includes(name) ? name : ''));
  const verdicts = [...groups.values()].map((group) => overallVerdict(group.map(({ verdict }) => verdict.verdict)));
  const overall = overallVerdict(verdicts);
  return overall === 'holds' && verdicts.includes('vacuous') ? 'vacuous' : overall;
}

/** Writes the first reported cycle as a graph, or reports that there is none. */
function writeCycle(file: string, history: History, findings: readonly Finding[], terminal: Terminal): void {
  const anomalies = findings.flatMap(({ verdict }) => (verdict.verdict === 'violated' ? verdict.anomalies : []));
  const cycle = anomalies.find((anomaly) => anomaly.cycle !== undefined)?.cycle;
  if (cycle === undefined) terminal.err(`capcheck: no cycle was found, so ${file} was not written.\n`);
  else writingTo(file, () => writeFileSync(file, cycleToDot(history, cycle)));
}

/** Below this size, only a search can take long. */
const SMALL_BYTES = 262_144;

/** The size of a compressed file or a pipe is no guide. A missing file is left for the reader to report. */
function mayBeLarge(files: readonly string[]): boolean {
  const sizeOf = (file: string): number => {
    if (!existsSync(file)) return 0;
    const stats = statSync(file);
    return stats.isFile() && file !== STANDARD_INPUT && !file.endsWith('.gz') ? stats.size : Infinity;
  };
  return files.reduce((bytes, file) => bytes + sizeOf(file), 0) >= SMALL_BYTES;
}

async function check(
  load: LoadCatalog,
  files: readonly string[],
  options: CheckCommandOptions,
  terminal: Terminal,
  input: LiveInput | undefined,
): Promise<number> {
  const jobs: Job[] = [];
  for (const file of files) jobs.push(await prepareJob(file, options, load, terminal, input));
  if (options.dot !== undefined && files.length > 1) throw new UsageError('--dot requires a single history.');
  if (options.visualize !== undefined && files.length > 1)
    throw new UsageError('--visualize requires a single history.');
  if (options.out !== undefined) {
    const { prepareDirectory } = await import('../campaign-options.ts');
    prepareDirectory(options.out);
  }
  const results: FileResult[] = [];
  const texts: string[] = [];
  const pages: string[] = [];
  const unwritten: WriteError[] = [];
  for (const job of jobs) {
    const checked = input === undefined ? await checkOne(job) : await checkLive(job, input);
    const { stopped } = checked;
    const { findings, headline } = await explain(job, checked);
    const assumed = job.assumed();
    texts.push(formatFindings(job.file, findings, headline), ...assumed.map((one) => `  assumed: ${one}\n`));
    if (stopped?.reason === 'violation') texts.push(STOPPED_NOTE);
    const progress = job.progress();
    texts.push(formatProgress(progress, options.progress === true));
    results.push({
      file: job.file,
      verdict: verdictOfFile(findings, job),
      guarantees: findings,
      progress,
      ...(assumed.length === 0 ? {} : { assumed }),
      ...(stopped && { stopped }),
    });
  }
  const verdict = overallVerdict(results.map((result) => result.verdict));
  if (options.json === true) terminal.out(`${stringifyDocument({ verdict, results })}\n`);
  else terminal.out(texts.join(''));
  for (const page of pages) terminal.err(`page: ${page}\n`);
  if (unwritten[0] !== undefined) throw unwritten[0];
  return results[0]?.stopped?.reason === 'interrupt' ? EXIT_INTERRUPTED : exitCodeOf(verdict);

  async function explain({ file, read, claim }: Job, { findings, recent }: Checked): Promise<ExplainedFindings> {
    if (findings.every((finding) => finding.verdict.verdict !== 'violated')) return { findings };
    const { explainFindings } = await import('../circumstances.ts');
    return explainFindings(file, read, findings, claim, recent);
  }

  /** Checks a file. Errors that name an operation by position get its line number. */
  async function checkOne(job: Job): Promise<Checked> {
    const { file, read, checkFile } = job;
    try {
      const isHistoryNeeded = options.dot !== undefined || options.out !== undefined;
      if (isHistoryNeeded || checkFile === undefined)
        return { findings: await checkInMemory(job, await readHistory(file, read)) };
      return { findings: [...(await checkFile(historyFile(file))), ...job.checkProgress()] };
    } catch (error) {
      throw await locateInFile(error, file, read);
    }
  }

  async function checkLive(job: Job, live: LiveInput): Promise<Checked> {
    const { checkOnline, expectWholeHistory, undecided } = await import('../online/check-online.ts');
    if (job.online === undefined || options.sort === true) {
      await expectWholeHistory(job.file, job, live, terminal);
      return checkOne(job);
    }
    const { recent, findings, stopped } = await checkOnline(job.file, job, live, terminal);
    const online: Job = {
      ...job,
      ...(findings && { evaluate: () => findings }),
      ...(stopped && { checkProgress: () => job.required.map((name) => ({ name, verdict: undecided(stopped) })) }),
    };
    try {
      return { findings: await checkInMemory(online, recent.history()), recent, ...(stopped && { stopped }) };
    } catch (error) {
      throw recent.locateByPosition(error, job.file);
    }
  }

  async function checkInMemory(job: Job, history: History): Promise<readonly Finding[]> {
    const made = new Map<string, string>();
    const checked = job.evaluate(history, (path, text) => made.set(path, text));
    const findings = labelFindings([...checked, ...job.checkProgress()], labelSource(history));
    try {
      for (const [path, text] of made) writingTo(path, () => writeFileSync(path, text));
      if (options.dot !== undefined) writeCycle(options.dot, history, findings, terminal);
      if (options.out !== undefined) pages.push(await writePage(options.out, job, history, findings));
    } catch (error) {
      // Print the verdicts first.
      if (!(error instanceof WriteError)) throw error;
      unwritten.push(error);
    }
    return findings;
  }
}
