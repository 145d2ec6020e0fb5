import { verdictOnClaim } from '../../checkers/core/claims/judge.ts';
import type { Verdict, VerdictKind } from '../../checkers/core/verdict.ts';
import type { Spec } from '../../checkers/linearizability/spec.ts';
import type { Claim } from '../../definition/systems/claim.ts';
import type { ReadOptions } from '../../history/input.ts';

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

export function verdictOnCheck({ claim, isNarrowed }: Check, findings: readonly CheckFinding[]): VerdictKind {
  return verdictOnClaim(claim, findings, isNarrowed);
}

/** The names of the guarantees that a check says nothing about. */
export function notTestedBy({ leftOut }: Check, findings: readonly CheckFinding[]): readonly string[] {
  return [...findings.flatMap(({ name, verdict }) => (verdict.verdict === 'vacuous' ? name : [])), ...leftOut];
}
