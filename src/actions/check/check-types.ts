import type { Verdict } from '../../checkers/core/verdict.ts';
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
  /** The spec, for a linearizability check. */
  readonly spec?: Spec;
  /** The errors that are checked as observations. They are answers, not unavailability. */
  readonly rejections: readonly string[];
}
