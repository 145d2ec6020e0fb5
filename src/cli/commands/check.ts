import { existsSync, statSync, writeFileSync } from 'node:fs';
import { checkGuarantees, resultOf } from '../../checkers/core/claims/check-claim.ts';
import { labelFindings, labelSource } from '../../checkers/core/claims/labels.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { overallVerdict, type VerdictKind } from '../../checkers/core/verdict.ts';
import { cycleToDot } from '../../checkers/isolation/cycle-to-dot.ts';
import type { ProgressGuarantee } from '../../checkers/progress/check-progress.ts';
import { type Progress, progressOf } from '../../checkers/progress/measure-progress.ts';
import type { AssumedTimeUnit, TimeUnit } from '../../history/clock.ts';
import { History } from '../../history/history.ts';
import { locate } from '../../history/history-error.ts';
import { SAMPLE_RECORDS } from '../../history/input.ts';
import { stringifyDocument } from '../../history/json/exact-json.ts';
import { OutcomeLog } from '../../history/outcome-log.ts';
import { locateInFile } from '../../history/read.ts';
import { isEtcdReport, resolveHistoryPath } from '../../history/run-folder.ts';
import { STANDARD_INPUT } from '../../history/source.ts';
import { EXIT_INTERRUPTED, exitCodeOf, type Terminal } from '../../report/terminal.ts';
import { historyFile } from '../../search/parallel-check/history-file.ts';
import { groupBy } from '../../support/group-by.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { UsageError } from '../../support/usage-error.ts';
import { WriteError, writingTo } from '../../support/write-atomically.ts';
import type { Stop } from '../check/check-online.ts';
import type { CheckOptions } from '../check/check-options.ts';
import type { Check, Finding } from '../check/check-types.ts';
import { chooseCheck, isCustomSpec } from '../check/choose-check.ts';
import type { ExplainedFindings } from '../check/circumstances.ts';
import { formatFindings } from '../check/findings-text.ts';
import { inferCheck } from '../check/infer-check.ts';
import { type LiveInput, openLiveInput } from '../check/live-input.ts';
import { loadSpec } from '../check/load-spec.ts';
import { formatProgress, outageOption, progressGuarantees } from '../check/progress-check.ts';
import type { RecentEntries } from '../check/recent-entries.ts';
import type { CommandDefinition } from '../command.ts';
import { CHECK_OPTIONS } from '../options/check-options.ts';
import type { LoadCatalog } from '../options/load-systems.ts';
import { optionNames } from '../options/option.ts';
import { withProgressLines } from '../output/still-working.ts';

export const CHECK: CommandDefinition = {
  description:
    "Checks histories recorded by capcheck or other tools (JSON lines, JSON, EDN, Jepsen logs) against a workload's " +
    "guarantees, a sequential specification, an isolation level, or a system's claim. With --out, writes a page for each.",
  argument: [
    '<file...>',
    'history files, or directories of Jepsen runs, Maelstrom runs or etcd robustness reports; .gz files are ' +
      'decompressed, and - is standard input, which is checked as it arrives',
  ],
  options: ['workload', ...optionNames(CHECK_OPTIONS), 'workers', 'out', 'json', 'module'],
  examples: [
    'capcheck check run.jsonl --workload lin-kv',
    'capcheck check run.jsonl --spec register           is it linearizable?',
    'capcheck check store/latest --isolation serializable --workload list-append',
    'capcheck check run.jsonl --claim SYSTEM --out pages',
  ],
  run({ args: files, given, load, terminal }) {
    const options = given as CheckOptions;
    const paths = files
      .map((file) => (file === '-' ? STANDARD_INPUT : options.follow ? file : resolveHistoryPath(file)))
      // All client files of an etcd report resolve to the same history.
      .filter((path, i, all) => all.indexOf(path) === i || !isEtcdReport(path));
    const hasSteps = (options.spec ?? options.isolation) !== undefined;
    const text = hasSteps ? 'still checking; --steps limits the search' : 'still checking';
    // The steps of a custom spec may be arbitrarily slow.
    const isLarge = options.follow ?? (mayBeLarge(paths) || isCustomSpec(options.spec ?? ''));
    return withProgressLines({ text, isLarge }, (status) =>
      check(load, paths, options, terminal, openLiveInput(paths, options, status)),
    );
  },
};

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
  /** The outcomes and the progress of the history. Valid after the file has been read. */
  readonly outcomes: () => OutcomeLog;
  readonly progress: () => Progress;
  readonly progressGuarantees: readonly ProgressGuarantee[];
  /** The files that the check has produced, by path. */
  readonly files: ReadonlyMap<string, string>;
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
  const dependsOnUnit =
    /\D/.test(options.maxStaleness ?? '') || (options.maxRecovery ?? options.settle ?? options.tolerance) !== undefined;
  if (input !== undefined && dependsOnUnit && options.timeUnit === undefined) input.minHeadLines = SAMPLE_RECORDS;
  const onAssumedTimeUnit = ({ unit, isConventional }: AssumedTimeUnit): void => {
    if (dependsOnUnit || !isConventional) assumed.add(`times are in ${UNIT_NAMES[unit]}; if not, set --time-unit`);
  };
  const fields = new Set<string>();
  let outcomes = new OutcomeLog();
  const files = new Map<string, string>();
  const chosen = await chooseCheck({ ...options, ...inferred?.options }, load, {
    onAssumedTimeUnit,
    onOtherField: (name) => fields.add(name),
    onOutcomes: (read) => (outcomes = read),
    ...outageOption(options),
    onEarlyVerdict: (text) => terminal.err(`${file}: ${text}\n`),
    onFile: (path, text) => files.set(path, text),
    loadSpec,
    ...(input && { live: () => input.take() }),
  });
  const { claim, rejections } = chosen;
  const counted = {
    ...(options.only && { fs: options.only }),
    expectedErrors: [...rejections, ...(options.expectedError ?? [])],
    operations: claim.operations,
  };
  return {
    ...chosen,
    file,
    files,
    // The guarantees of a system may read any field that it records.
    assumed: () => [...assumed, ...(options.claim === undefined ? describeAnnotations(fields, claim.guarantees) : [])],
    progress: () => progressOf(outcomes, counted),
    outcomes: () => outcomes,
    progressGuarantees: await progressGuarantees(options, counted, claim.guarantees.length === 0),
  };
}

/** The findings on progress. It is undecided if the input was not read to its end. */
async function checkProgress(job: Job, stopped: Stop | undefined): Promise<readonly Finding[]> {
  const unknown = stopped && (await import('../check/check-online.ts')).undecided(stopped);
  try {
    return job.progressGuarantees.map(({ name, checkLog }) => ({ name, verdict: unknown ?? checkLog(job.outcomes()) }));
  } catch (error) {
    throw locate(error, { file: job.file });
  }
}

/** The job's guarantees, including those about progress, and the wording of its operations. */
function fullClaim({ claim, progressGuarantees }: Job): Check['claim'] {
  return { ...claim, guarantees: [...claim.guarantees, ...progressGuarantees] };
}

/** Names the fields of operations that none of the guarantees reads, so that a misspelt `final?` does not go unnoticed. */
function describeAnnotations(fields: ReadonlySet<string>, guarantees: readonly Guarantee[]): readonly string[] {
  const unread = [...fields].filter((name) => !guarantees.some((one) => one.fields?.includes(name) === true));
  if (unread.length === 0 || guarantees.length === 0) return [];
  const names = unread.map((name) => (name === 'error' ? '"error" of an ok' : JSON.stringify(name))).join(', ');
  return [`these fields are annotations, which the check does not read: ${names}`];
}

/** The verdict on parts that must each hold by themselves, so that one that holds does not hide a vacuous one. */
function verdictOnAll(verdicts: readonly VerdictKind[]): VerdictKind {
  const overall = overallVerdict(verdicts);
  return overall === 'holds' && verdicts.includes('vacuous') ? 'vacuous' : overall;
}

/** Progress is no evidence of safety, nor the reverse. */
function verdictOnFile(findings: readonly Finding[], job: Job): VerdictKind {
  const groups = groupBy(findings, ({ name }) => job.progressGuarantees.find((one) => one.name === name));
  return verdictOnAll([...groups.values()].map((group) => overallVerdict(group.map(({ verdict }) => verdict.verdict))));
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
  options: CheckOptions,
  terminal: Terminal,
  input: LiveInput | undefined,
): Promise<number> {
  const jobs: Job[] = [];
  for (const file of files) jobs.push(await prepareJob(file, options, load, terminal, input));
  if (options.dot !== undefined && files.length > 1) throw new UsageError('--dot requires a single history.');
  if (options.visualize !== undefined && files.length > 1)
    throw new UsageError('--visualize requires a single history.');
  const threads = options.workers === undefined ? undefined : Number(options.workers);
  if (options.out !== undefined) prepareDirectory(options.out);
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
    texts.push(formatProgress(progress, options['progress'] === true));
    results.push({
      file: job.file,
      verdict: verdictOnFile(findings, job),
      guarantees: findings,
      progress,
      ...(assumed.length === 0 ? {} : { assumed }),
      ...(stopped && { stopped }),
    });
  }
  const verdict = verdictOnAll(results.map((result) => result.verdict));
  if (options['json'] === true) terminal.out(`${stringifyDocument({ verdict, results })}\n`);
  else terminal.out(texts.join(''));
  for (const page of pages) terminal.err(`page: ${page}\n`);
  if (unwritten[0] !== undefined) throw unwritten[0];
  return results[0]?.stopped?.reason === 'interrupt' ? EXIT_INTERRUPTED : exitCodeOf(verdict);

  async function explain(job: Job, { findings, recent }: Checked): Promise<ExplainedFindings> {
    if (findings.every((finding) => finding.verdict.verdict !== 'violated')) return { findings };
    const { explainFindings } = await import('../check/circumstances.ts');
    return explainFindings(job.file, job.read, findings, fullClaim(job), recent);
  }

  /** Checks a complete file. Errors that name an operation by position get its line number. */
  async function checkOne(job: Job): Promise<Checked> {
    const { file, read, claim } = job;
    const source = historyFile(file, read, threads);
    const [guarantee, ...others] = claim.guarantees;
    const isStreamed = guarantee === undefined || (guarantee.checkFile !== undefined && others.length === 0);
    try {
      if (!isStreamed || job.needsHistory || (options.dot ?? options.out) !== undefined) {
        const history = await source.history();
        return { findings: await finish(job, history, checkGuarantees(history, claim)) };
      }
      if (guarantee === undefined) await source.operations(() => undefined);
      const findings = guarantee === undefined ? [] : [resultOf(guarantee, await guarantee.checkFile!(source))];
      const reports = new History(job.outcomes().brokenInvariants, { approximateTime: true });
      const invariants = checkGuarantees(reports, { guarantees: [] });
      return { findings: [...findings, ...invariants, ...(await checkProgress(job, undefined))] };
    } catch (error) {
      throw await locateInFile(error, file, read);
    }
  }

  async function checkLive(job: Job, live: LiveInput): Promise<Checked> {
    const { checkOnline, expectWholeHistory } = await import('../check/check-online.ts');
    const { guarantees } = job.claim;
    const isOnline = guarantees.length > 0 && guarantees.every(({ online }) => online !== undefined);
    if (!isOnline || job.needsHistory || options.sort === true) {
      await expectWholeHistory(job.file, fullClaim(job), live, terminal);
      return checkOne(job);
    }
    const { recent, findings, stopped } = await checkOnline(job.file, job, live, terminal);
    try {
      const history = recent.history();
      const all = await finish(job, history, findings ?? checkGuarantees(history, job.claim), stopped);
      return { findings: all, recent, ...(stopped && { stopped }) };
    } catch (error) {
      throw recent.locateByPosition(error, job.file);
    }
  }

  /** Adds the findings on progress, and writes the files that the flags ask for. */
  async function finish(
    job: Job,
    history: History,
    checked: readonly Finding[],
    stopped?: Stop,
  ): Promise<readonly Finding[]> {
    const findings = labelFindings([...checked, ...(await checkProgress(job, stopped))], labelSource(history));
    try {
      for (const [path, text] of job.files) writingTo(path, () => writeFileSync(path, text));
      if (options.dot !== undefined) writeCycle(options.dot, history, findings, terminal);
      if (options.out !== undefined) {
        const { writeHistoryPage } = await import('../../report/html/write-report.ts');
        const { file: name, spec } = job;
        const content = { name, history, guarantees: findings, claim: fullClaim(job), progress: job.progress() };
        pages.push(await writeHistoryPage(options.out, { ...content, ...(spec && { spec }) }));
      }
    } catch (error) {
      // Print the verdicts first.
      if (!(error instanceof WriteError)) throw error;
      unwritten.push(error);
    }
    return findings;
  }
}
