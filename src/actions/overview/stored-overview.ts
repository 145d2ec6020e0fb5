// What a report folder stores, and the pages that follow from it.
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { currentName, systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import type { CaseEntry, CaseLink, Measured, OverviewRow } from '../../report/html/report-view.ts';
import { writePages } from '../../report/html/write-report.ts';
import type { Terminal } from '../../report/terminal.ts';
import { whyOutsideClaim } from '../../search/campaign/choose-settings.ts';
import { lockResults, ResultsFileError } from '../../search/campaign/results-lock.ts';
import { readResults, RESULTS_FILE, writeResults } from '../../search/campaign/stored-results.ts';
import { CaseError, validateFile } from '../../search/cases/case-file.ts';
import { subjectKey } from '../../search/plans/setting.ts';
import { attempt } from '../../support/attempt.ts';
import { deadlineIn, hasPassed } from '../../support/deadline.ts';
import { isOwnFile, keepCopy } from '../../support/own-files.ts';
import { casesBeside, failsOn, failureStatus } from './failures.ts';
import { currentVersion, judgeRow, type Searches } from './rows.ts';

export interface Overview extends Searches {
  readonly cases: readonly CaseLink[];
}

export const NO_OVERVIEW: Overview = { rows: [], results: [], cases: [] };

/**
 * Writes the index, the pages of the loaded systems, and those of the cases that have a run. Every command that changes
 * an index does it here. Returns the index's path.
 */
export function writeOverview(
  directory: string,
  { rows, results, cases }: Overview,
  systems: readonly System[],
  measured: Measured = {},
): Promise<string> {
  const isCurrent = (row: OverviewRow): boolean =>
    row.codeVersion === currentVersion(systems, row.system, row.facts.source);
  const marked = rows.map((row) => ({ ...row, isOtherCode: !isCurrent(row) }));
  const links = cases.map((entry) => {
    const row = rows.find((one) => subjectKey(one) === subjectKey(entry.result));
    const current = currentVersion(systems, entry.result.system, (entry.trial ?? row?.facts)?.source);
    return { ...entry, status: failureStatus(entry, rows, systems), isOtherCode: !failsOn(entry, current) };
  });
  return writePages(directory, systems, results, links, { ...measured, rows: marked });
}

export function saveOverview(directory: string, { results, rows, cases }: Overview): void {
  const entries = cases.map(({ failure: _, ...entry }) => entry);
  writeResults(join(directory, RESULTS_FILE), results, { rows, cases: entries });
}

/**
 * Reads a results file. That of a campaign or of a release before 1.3 has only runs, so the rest is derived.
 *
 * @throws CaseError if it is invalid
 */
export function readOverview(path: string, systems: readonly System[]): Overview {
  const { overview, results: stored, incomplete, codeVersion = 'unknown' } = readResults(path);
  const renamed = <T extends { readonly system: string }>(one: T): T => ({
    ...one,
    system: currentName(systems, one.system),
  });
  const results = stored.map(renamed);
  if (overview !== undefined) {
    const { rows, cases } = validateFile<Overview>(path, overview, 'overview', 'the results of a report');
    return {
      rows: rows.map((row) => completeRow(renamed(row), systems)),
      results,
      cases: cases.map((entry) => withoutStatus({ ...entry, result: renamed(entry.result) })),
    };
  }
  const rows = [...Map.groupBy(results, subjectKey).values()].map((runs) =>
    judgeRow(systems, runs, { codeVersion, incomplete }),
  );
  return { rows, results, cases: casesBeside(dirname(path), { rows, results }) };
}

/** Up to release 1.5, a row had neither the measures of its choice, nor whether the claim covers its design. */
function completeRow(row: OverviewRow, systems: readonly System[]): OverviewRow {
  const { measures, notTested = [] } = row as Partial<OverviewRow>;
  if (measures !== undefined) return row;
  const outsideClaim = attempt(() => whyOutsideClaim(systemNamed(systems, row.system)));
  return { ...row, notTested, measures: [], outsideClaim };
}

/** Release 1.3 stored a status, but not the code on which a case had passed. */
function withoutStatus({ status = 'new', ...entry }: CaseLink): CaseEntry {
  if (status === 'new') return entry;
  const verdict = status === 'still failing' ? 'violated' : 'unknown';
  return { ...entry, trial: { verdict, codeVersion: entry.codeVersion ?? 'unknown' } };
}

const LOCK_WAIT_MILLIS = 300_000;
const LOCK_RETRY_MILLIS = 100;

/** Reads the stored overview, and keeps other commands from changing it, since a test runner starts several at once. */
export async function withOverview<T>(
  directory: string,
  systems: readonly System[],
  terminal: Terminal,
  use: (stored: Overview | undefined) => T | Promise<T>,
): Promise<T> {
  const path = join(directory, RESULTS_FILE);
  const unlock = await takeLock(path, deadlineIn(LOCK_WAIT_MILLIS));
  try {
    if (!isOwnFile(path, 'results')) return await use(undefined);
    const stored = unlessInvalid(() => readOverview(path, systems), terminal);
    if (stored === undefined) terminal.err(`capcheck: its contents are kept in ${keepCopy(path)}.\n`);
    return await use(stored);
  } finally {
    unlock?.();
  }
}

/** Undefined if the file system has no locks. */
async function takeLock(path: string, deadline: number): Promise<(() => void) | undefined> {
  for (; ; await setTimeout(LOCK_RETRY_MILLIS))
    try {
      return lockResults(path);
    } catch (error) {
      if (!(error instanceof ResultsFileError)) return undefined;
      if (hasPassed(deadline)) throw error;
    }
}

/** A damaged or outdated file of an earlier run must not cost this run its report. */
export function unlessInvalid<T>(read: () => T, terminal: Terminal): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof CaseError)) throw error;
    terminal.err(`capcheck: ignoring ${error.message}\n`);
    return undefined;
  }
}
