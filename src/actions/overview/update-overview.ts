// The overview of a folder outlives the command that wrote it. Each run replaces only its own rows.
import { dirname, join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { VerdictKind } from '../../checkers/core/verdict.ts';
import { costOf } from '../../definition/runners/runner-of.ts';
import type { System } from '../../definition/systems/system.ts';
import {
  type CaseEntry,
  type FailureCase,
  type FailureStatus,
  isBug,
  isViolated,
  type OverviewRow,
} from '../../report/html/report-view.ts';
import { linkCases, writePages } from '../../report/html/write-report.ts';
import type { Terminal } from '../../report/terminal.ts';
import { ResultsFileError, ResultsLock } from '../../search/campaign/results-lock.ts';
import { hasReport, readResults, RESULTS_FILE, writeResults } from '../../search/campaign/stored-results.ts';
import { CaseError, readCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { canRecheck, recheck } from '../../search/cases/recheck.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { shrunkFile } from '../../search/shrink/shrink-case.ts';
import { findAnomaly } from '../../search/shrink/signature.ts';
import { deadlineIn, hasPassed } from '../../support/deadline.ts';
import { isOwnFile, keepCopy } from '../../support/own-files.ts';
import { isAboutInput } from '../input-errors.ts';
import { markOtherCode, type Overview, overviewIn, rowKey, systemOfRow } from './rows.ts';

/** What a command has run. */
interface Update {
  readonly systems: readonly System[];
  readonly rows: readonly OverviewRow[];
  readonly results: readonly RunResult[];
  readonly failures: readonly FailureCase[];
  readonly incomplete: string | undefined;
  /** The `Date.now()` value after which earlier failures are no longer tried again. */
  readonly deadline: number | undefined;
}

interface Contents extends Overview {
  readonly results: readonly RunResult[];
}

/** Replaces the rows that were run, and finds out what became of their earlier failures. Returns the index's path. */
export function updateOverview(directory: string, update: Update, terminal: Terminal): Promise<string> {
  return withContents(directory, update.systems, terminal, async (earlier = { rows: [], cases: [], results: [] }) => {
    const { systems, incomplete } = update;
    const replaced = new Set(update.results.map(rowKey));
    const isKept = (one: RunResult): boolean => !replaced.has(rowKey(one));
    const open = earlier.cases.filter(({ status }) => status !== undefined && status !== 'fixed');
    const found = linkCases(systems, update.failures).map((link) => {
      const isKnown = open.some((entry) => shows(link.result, entry));
      return isBug(link.result) && isViolated(link.result)
        ? ({ ...link, status: isKnown ? 'still failing' : 'new' } as const)
        : link;
    });
    const kept: CaseEntry[] = [];
    for (const entry of earlier.cases) {
      if (found.some(({ page, result }) => page === entry.page || shows(result, entry))) continue;
      if (isKept(entry.result)) kept.push(entry);
      else if (entry.status !== undefined) kept.push(await followUp(entry, earlier, update, terminal));
    }
    // A row keeps its place.
    const rows = [...new Map([...earlier.rows, ...update.rows].map((row) => [rowKey(row), row])).values()];
    const results = [...earlier.results.filter(isKept), ...update.results];
    const cases = [...kept, ...found];
    save(directory, { rows, results, cases: cases.map((entry) => ({ ...entry, failure: undefined })) });
    const ran = systems.filter(({ name }) => update.results.some(({ system }) => system === name));
    const measured = {
      rows: markOtherCode(systems, rows),
      incomplete: update.rows.length === 0 ? incomplete : undefined,
    };
    return writePages(directory, ran, results, cases, measured);
  });
}

/** Whether a run has the same failure as an entry. */
function shows(result: RunResult, { result: own, signature }: CaseEntry): boolean {
  return (
    rowKey(result) === rowKey(own) &&
    signature !== undefined &&
    findAnomaly(result.claimResult, signature) !== undefined
  );
}

/** A search may miss a bug that it found before, so only the saved case can show that the bug is fixed. */
async function followUp(entry: CaseEntry, earlier: Overview, update: Update, terminal: Terminal): Promise<CaseEntry> {
  const withStatus = (status: FailureStatus): CaseEntry => ({ ...entry, status });
  if (update.results.some((result) => shows(result, entry))) return withStatus('still failing');
  if (entry.status === 'fixed') return entry;
  const row = earlier.rows.find((one) => rowKey(one) === rowKey(entry.result));
  const system = row && systemOfRow(update.systems, row);
  if (system === undefined || !canRecheck(system)) return withStatus('not seen again');
  if (entry.codeVersion === codeVersion(system)) return withStatus('still failing');
  const isAffordable = costOf(system) !== 'slow' && !hasPassed(update.deadline) && !terminal.signal.aborted;
  const recorded = isAffordable ? unlessInvalid(() => readCase([system], entry.caseFile), terminal) : undefined;
  if (recorded === undefined) return withStatus('not seen again');
  const { verdict } = await recheck(system, recorded, entry.signature!.guarantee);
  const status = statusOf(verdict);
  terminal.err(`earlier failure ${entry.caseFile}: ${status}\n`);
  return status === 'still failing' ? { ...entry, status, codeVersion: codeVersion(system) } : withStatus(status);
}

function statusOf(verdict: VerdictKind): FailureStatus {
  return verdict === 'violated' ? 'still failing' : verdict === 'holds' ? 'fixed' : 'not seen again';
}

/** A page of a saved run is this far below the overview: `runs/SYSTEM/SEED/case.html`. */
const MAX_DEPTH = 4;

/**
 * Adds a new page to the overview of a folder above it, if there is one. A failure to do so is only printed.
 *
 * @param replayed a case that was replayed, and the verdict on its failure
 */
export async function addToOverview(
  page: string,
  systems: readonly System[],
  terminal: Terminal,
  replayed?: { readonly path: string; readonly verdict: VerdictKind },
): Promise<void> {
  const folders = Array.from({ length: MAX_DEPTH }, (_, up) => join(dirname(page), '../'.repeat(up)));
  const directory = folders.find(hasReport);
  if (directory === undefined) return;
  const paths = replayed === undefined ? [] : [replayed.path, shrunkFile(replayed.path)].map((path) => resolve(path));
  await withContents(directory, systems, terminal, async (earlier) => {
    if (earlier === undefined) return;
    const isReplayed = ({ status, caseFile }: CaseEntry): boolean =>
      status !== undefined && paths.includes(resolve(caseFile));
    const cases = earlier.cases.map((entry) =>
      isReplayed(entry) ? { ...entry, status: statusOf(replayed!.verdict) } : entry,
    );
    if (earlier.cases.some(isReplayed)) save(directory, { ...earlier, cases });
    const loaded = earlier.rows.flatMap((row) => systemOfRow(systems, row) ?? []);
    await writePages(directory, loaded, earlier.results, cases, { rows: markOtherCode(systems, earlier.rows) });
  }).catch((error: unknown) => {
    if (!isAboutInput(error)) throw error;
    terminal.err(`capcheck: the overview was not updated: ${(error as Error).message}\n`);
  });
}

function save(directory: string, { results, rows, cases }: Contents): void {
  writeResults(join(directory, RESULTS_FILE), results, { rows, cases });
}

const LOCK_WAIT_MILLIS = 300_000;
const LOCK_RETRY_MILLIS = 100;

/** Reads the stored overview, and keeps other commands from changing it, since a test runner starts several at once. */
async function withContents<T>(
  directory: string,
  systems: readonly System[],
  terminal: Terminal,
  use: (contents: Contents | undefined) => Promise<T>,
): Promise<T> {
  const path = join(directory, RESULTS_FILE);
  const lock = await takeLock(path, deadlineIn(LOCK_WAIT_MILLIS));
  try {
    if (!isOwnFile(path, 'results')) return await use(undefined);
    const contents = unlessInvalid(() => readContents(path, systems), terminal);
    if (contents === undefined) terminal.err(`capcheck: its contents are kept in ${keepCopy(path)}.\n`);
    return await use(contents);
  } finally {
    lock?.release();
  }
}

/** Undefined if the file system has no locks. */
async function takeLock(path: string, deadline: number): Promise<ResultsLock | undefined> {
  for (; ; await setTimeout(LOCK_RETRY_MILLIS))
    try {
      return ResultsLock.take(path);
    } catch (error) {
      if (!(error instanceof ResultsFileError)) return undefined;
      if (hasPassed(deadline)) throw error;
    }
}

function readContents(path: string, systems: readonly System[]): Contents {
  const stored = readResults(path);
  return { ...overviewIn(path, stored, systems), results: stored.results };
}

/** A damaged or outdated file of an earlier run must not cost this run its report. */
function unlessInvalid<T>(read: () => T, terminal: Terminal): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof CaseError)) throw error;
    terminal.err(`capcheck: ignoring ${error.message}\n`);
    return undefined;
  }
}
