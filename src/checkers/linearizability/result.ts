import type { KindsByOutcome } from '../core/operations/outcomes-by-kind.ts';
import type { Assumption, Exercised } from '../core/verdict.ts';
import type { ObjectOrder } from './certificate.ts';
import type { FoundViolation } from './explain/counterexample.ts';

/** Whether a history tests anything. */
export interface Evidence {
  /** Whether any result could have been wrong (see `Spec.minCallsToFail`). */
  readonly canBreak: boolean;
  /** Whether a result shows an update, or could have. If not, even a store that drops every update would pass. */
  readonly hasEffect: boolean;
  /** One entry for each part of the history. */
  readonly kinds: readonly KindsByOutcome[];
}

/** The verdicts on the objects of a history, as plain data that can be sent to another thread. */
export interface LinearizabilityResult extends Evidence {
  readonly exercised: Exercised;
  readonly orders: readonly ObjectOrder[];
  readonly violations: readonly FoundViolation[];
  /** Names of client operations that `fs` excludes. */
  readonly leftOut: readonly string[];
  /** The errors that were checked as observations. */
  readonly rejected: readonly string[];
  /** Some labels of the other errors of failed calls (see `errorLabels`). */
  readonly otherErrors: readonly string[];
  /** The operations with a result that the spec does not check. */
  readonly unchecked: readonly string[];
  /** For a violation, options that the user may have forgotten. */
  readonly hints: readonly string[];
  /** Set if the spec's hints had to be ignored. */
  readonly warning?: string | undefined;
  /** A guess about the history, under whose other reading it does not hold. */
  readonly doubt?: Assumption | undefined;
  /** The reason for each undecided object. */
  readonly undecided: readonly string[];
  /** Reasons why the polynomial checker couldn't be used. */
  readonly fallbacks: ReadonlySet<string>;
}
