import { withAssumptions } from '../../checkers/core/assumptions.ts';
import { verdictOnClaim } from '../../checkers/core/claims/judge.ts';
import type { Verdict, VerdictKind } from '../../checkers/core/verdict.ts';
import type { Spec } from '../../checkers/linearizability/spec.ts';
import type { ProgressGuarantee } from '../../checkers/progress/check-progress.ts';
import type { Progress } from '../../checkers/progress/measure-progress.ts';
import type { Claim } from '../../definition/systems/claim.ts';
import type { Declared, ReaderGuess } from '../../history/assumption.ts';
import { locate } from '../../history/history-error.ts';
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
  readonly assumed: () => readonly (Declared | ReaderGuess)[];
  /** The guesses among them that have other readings. */
  readonly doubts: () => readonly ReaderGuess[];
  /** The findings under each reading of a guess, which are undefined where the file is refused or can't be read again. */
  readonly otherFindings: (guess: ReaderGuess) => Promise<readonly (readonly CheckFinding[] | undefined)[] | undefined>;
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
  readonly assumed?: readonly Pick<Declared | ReaderGuess, 'kind' | 'text'>[];
  /** Present if an online check did not read its input to the end. */
  readonly stopped?: Stop;
}

/** Returns the job's claim with the progress guarantees added. */
export function fullClaim({ claim, progressGuarantees }: CheckJob): Check['claim'] {
  return { ...claim, guarantees: [...claim.guarantees, ...progressGuarantees] };
}

/** Leaves the findings standing that are the same under every reading of the file. Call this after it has been read. */
export async function underGuesses(job: CheckJob, findings: readonly CheckFinding[]): Promise<readonly CheckFinding[]> {
  const guesses = job.doubts();
  if (guesses.length === 0) return findings;
  // Each reading of the first guess is completed with those of the others.
  const readings = (await job.otherFindings(guesses[0]!)) ?? [undefined];
  const text = guesses.map((guess) => guess.text).join(', and ');
  const advice = guesses.map((guess) => guess.advice).join('. ');
  return findings.map((finding) => {
    const others = readings.map(
      (other) => other?.find(({ name }) => name === finding.name)?.verdict.verdict ?? 'unknown',
    );
    const otherwise = others.find((other) => other !== finding.verdict.verdict);
    if (otherwise === undefined) return finding;
    return { ...finding, verdict: withAssumptions(finding.verdict, [{ kind: 'guessed', text, advice, otherwise }]) };
  });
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
