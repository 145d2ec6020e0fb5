import { withAssumptions } from '../../checkers/core/assumptions.ts';
import { checkGuarantees } from '../../checkers/core/claims/check-claim.ts';
import { verdictOnClaim } from '../../checkers/core/claims/judge.ts';
import type { Verdict, VerdictKind } from '../../checkers/core/verdict.ts';
import type { Spec } from '../../checkers/linearizability/spec.ts';
import type { ProgressGuarantee } from '../../checkers/progress/check-progress.ts';
import type { Progress } from '../../checkers/progress/measure-progress.ts';
import type { Claim } from '../../definition/systems/claim.ts';
import type { OtherReading, ReaderAssumption } from '../../history/assumption.ts';
import { HistoryError, locate } from '../../history/history-error.ts';
import type { History } from '../../history/history.ts';
import type { ReadOptions } from '../../history/input.ts';
import type { OutcomeLog } from '../../history/outcome-log.ts';
import type { CheckedHistory } from '../../report/html/report-view.ts';

/** The verdict on one guarantee. */
export interface CheckFinding {
  readonly name: string;
  readonly verdict: Verdict;
  /** See `Guarantee.isRequired`. */
  readonly isRequired?: true;
}

/** The guarantees to check, and the options with which a file is read for them. */
export interface Check {
  readonly read: ReadOptions;
  /** The guarantees, and the wording of the operations. */
  readonly claim: Pick<Claim, 'guarantees' | 'operations' | 'observations'>;
  /** Set if only `check` may be called on the guarantees, and neither `checkFile` nor `online`. */
  readonly needsHistory: boolean;
  /** Set if the history is one run of a system, which need not exercise all of its claim. */
  readonly isNarrowed: boolean;
  /** The guarantees that `--guarantee` has removed from the claim. */
  readonly leftOut: readonly string[];
  /** The spec, for a linearizability check. */
  readonly spec?: Spec;
  /** The errors that are checked as observations. They are answers, not unavailability. */
  readonly rejections: readonly string[];
}

/** A history file and the check to run on it. */
export interface CheckJob extends Check {
  readonly file: string;
  /** Lists the assumptions made about the file. Call this only after the file has been read. */
  readonly assumed: () => readonly ReaderAssumption[];
  /** Call `outcomes` and `progress` only after the file has been read. */
  readonly outcomes: () => OutcomeLog;
  readonly progress: () => Progress;
  readonly progressGuarantees: readonly ProgressGuarantee[];
  /** The files that the check has produced, by path. */
  readonly files: ReadonlyMap<string, string>;
}

/** Why an online check stopped early, and how many entries it had read. */
export interface Stop {
  readonly reason: 'violation' | 'interrupt';
  readonly entries: number;
}

/** The findings for one file. */
export interface FileResult {
  readonly file: string;
  readonly verdict: VerdictKind;
  readonly guarantees: readonly CheckFinding[];
  /** The guarantees that the history never exercised, or that `--guarantee` left out. */
  readonly notTested?: readonly string[];
  readonly progress: Progress;
  /** Any inferred options, such as the time unit, and any fields that were not checked. */
  readonly assumed?: readonly Pick<ReaderAssumption, 'kind' | 'text'>[];
  /** Present if an online check did not read its input to the end. */
  readonly stopped?: Stop;
}

/** Returns the job's claim with the progress guarantees added. */
export function fullClaim({ claim, progressGuarantees }: CheckJob): Check['claim'] {
  return { ...claim, guarantees: [...claim.guarantees, ...progressGuarantees] };
}

/** Whether the findings on a file must pass through `underGuesses`. Call this only after the file has been read. */
export function hasGuesses(job: CheckJob): boolean {
  return job.assumed().some(({ kind }) => kind === 'guessed');
}

/** Whether other flags might decide what these leave unknown. Call this only after the file has been read. */
export function mayReadOtherwise(job: CheckJob): boolean {
  return job.assumed().some((one) => one.kind === 'guessed' || 'fix' in one);
}

/**
 * Checks the other reading of each guess about the file, and leaves the findings standing that are the same under it.
 *
 * @param history the whole history; undefined if only a part was kept, so that no other reading can be checked
 */
export function underGuesses(
  job: CheckJob,
  history: History | undefined,
  findings: readonly CheckFinding[],
): readonly CheckFinding[] {
  const guesses = job.assumed().filter((one) => one.kind === 'guessed');
  const others = guesses.map(({ otherwise }) => (history && otherwise ? checkOther(job, otherwise, history) : []));
  return findings.map((finding) => {
    const assumed = guesses.map((guess, i) => {
      const other = others[i]!.find(({ name }) => name === finding.name);
      return { ...guess, otherwise: other?.verdict.verdict ?? 'unknown' };
    });
    const verdict = withAssumptions(finding.verdict, assumed);
    // The result lists the guesses once for the whole file.
    return verdict.verdict === 'unknown' ? { ...finding, verdict } : finding;
  });
}

function checkOther(job: CheckJob, reading: NonNullable<OtherReading>, history: History): readonly CheckFinding[] {
  try {
    return checkGuarantees(reading(history), fullClaim(job));
  } catch (error) {
    if (error instanceof HistoryError) return [];
    throw error;
  }
}

/** Call this only after the file has been read. */
export function resultOfCheck(job: CheckJob, findings: readonly CheckFinding[], stopped?: Stop): FileResult {
  const vacuous = findings.flatMap(({ name, verdict }) => (verdict.verdict === 'vacuous' ? name : []));
  const notTested = [...vacuous, ...job.leftOut];
  const assumed = job.assumed().map(({ kind, text }) => ({ kind, text }));
  return {
    file: job.file,
    verdict: verdictOnClaim(job.claim, findings, job.isNarrowed),
    guarantees: findings,
    ...(notTested.length > 0 && { notTested }),
    progress: job.progress(),
    ...(assumed.length > 0 && { assumed }),
    ...(stopped && { stopped }),
  };
}

/** The data of a history's page. */
export function checkedHistory(job: CheckJob, history: History, findings: readonly CheckFinding[]): CheckedHistory {
  const { file: name, ...result } = resultOfCheck(job, findings);
  return { ...result, name, history, claim: fullClaim(job), ...(job.spec && { spec: job.spec }) };
}

/** The verdicts on progress, once the file has been read. @param instead the verdict of each, if it was not */
export function progressFindings(job: CheckJob, instead?: Verdict): readonly CheckFinding[] {
  try {
    return job.progressGuarantees.map(({ name, checkLog }) => ({
      name,
      verdict: instead ?? checkLog(job.outcomes()),
      isRequired: true,
    }));
  } catch (error) {
    throw locate(error, { file: job.file });
  }
}
