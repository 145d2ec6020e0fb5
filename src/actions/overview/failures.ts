// A folder stores what happened when the case of a failure was last run, and on which code. The status follows from that.
import { existsSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import type { VerdictKind } from '../../checkers/core/verdict.ts';
import type { System } from '../../definition/systems/system.ts';
import { casePageName } from '../../report/html/page-names.ts';
import {
  type CaseEntry,
  failingVersionsOf,
  type FailureStatus,
  type OverviewRow,
  type SystemFacts,
} from '../../report/html/report-view.ts';
import { caseName } from '../../report/reporters/text/reproduce.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { CASE_FILE } from '../../search/cases/saved-run.ts';
import { type RunResult, violationsOf } from '../../search/plans/run-result.ts';
import { subjectKey } from '../../search/plans/setting.ts';
import { shrunkFile } from '../../search/shrink/shrink-case.ts';
import { findAnomaly } from '../../search/shrink/signature.ts';
import { currentVersion, type Searches } from './rows.ts';

export function withTrial<T extends CaseEntry>(entry: T, system: SystemFacts, verdict: VerdictKind): T {
  const version = codeVersion(system);
  const failedOn = [...new Set([...failingVersionsOf(entry), ...(verdict === 'violated' ? [version] : [])])];
  return { ...entry, failedOn, trial: { verdict, codeVersion: version, source: system.source } };
}

/** Whether the latest run of a case was on this code, and failed. */
export function failsOn({ trial, codeVersion: found }: CaseEntry, version: string | undefined): boolean {
  return trial === undefined ? found === version : trial.verdict === 'violated' && trial.codeVersion === version;
}

/** Undefined for a case without a violation. */
export function failureStatus(
  entry: CaseEntry,
  rows: readonly OverviewRow[],
  systems: readonly System[],
): FailureStatus | undefined {
  const { signature, trial, result } = entry;
  if (signature === undefined) return undefined;
  const row = rows.find((one) => subjectKey(one) === subjectKey(result));
  const current = (): string | undefined => currentVersion(systems, result.system, (trial ?? row?.facts)?.source);
  if (trial?.verdict === 'holds' && trial.codeVersion === current()) return 'fixed';
  if (row === undefined && trial === undefined) return 'new';
  if (!failsOn(entry, row?.codeVersion) && !failsOn(entry, current())) return 'not seen again';
  return trial === undefined ? 'new' : 'still failing';
}

/** Whether a run has the failure of an entry: the same kind of anomaly of the same guarantee. */
function shows(run: RunResult, { result, signature }: CaseEntry): boolean {
  if (signature === undefined || subjectKey(run) !== subjectKey(result)) return false;
  return findAnomaly(run.claimResult, signature) !== undefined;
}

/** Whether a run has the failure of an entry, and comes from the same seed and faults. */
export function repeats(run: RunResult, entry: CaseEntry): boolean {
  return shows(run, entry) && caseName(run) === caseName(entry.result);
}

/** Where a case is, given that its folder may have been moved, or the command may run in another one. */
export function locateCase(directory: string, { caseFile }: CaseEntry): string {
  const below = /^(?:.*[\\/])?((?:cases|runs)[\\/].*)$/.exec(caseFile)?.[1];
  return below !== undefined && existsSync(join(directory, below)) ? join(directory, below) : caseFile;
}

export function isCaseOf(directory: string, entry: CaseEntry, path: string): boolean {
  return resolve(locateCase(directory, entry)) === resolve(path);
}

export function linkTo(directory: string, path: string): string {
  return relative(directory, path).replaceAll(sep, '/');
}

/** Finds the cases of failing runs by their names, without running them. */
export function casesBeside(directory: string, { rows, results }: Searches): readonly CaseEntry[] {
  return results.flatMap((result) => {
    const [violation] = violationsOf(result);
    if (violation === undefined) return [];
    const whole = join(directory, 'cases', caseName(result));
    const saved = result.directory === undefined ? [] : [join(result.directory, CASE_FILE)];
    const caseFile = [shrunkFile(whole), whole, ...saved].find((path) => existsSync(path));
    if (caseFile === undefined) return [];
    const { guarantee, anomaly } = violation;
    return {
      caseFile,
      codeVersion: rows.find((row) => subjectKey(row) === subjectKey(result))!.codeVersion,
      result,
      page: existsSync(join(directory, casePageName(result))) ? casePageName(result) : linkTo(directory, caseFile),
      headline: `${guarantee} was violated.`,
      witness: anomaly.message,
      signature: { guarantee, kind: anomaly.kind },
    };
  });
}
