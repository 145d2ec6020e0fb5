import type { Anomaly } from '../../checkers/core/verdict.ts';
import type { History } from '../../history/history.ts';

/**
 * Describes the runs of a system that performs many experiments in one run, as an atomicity test does. An experiment is
 * JSON data that only its runner understands. The harness stores it in `Plan.experiments`.
 *
 * @experimental
 */
export interface Experiments {
  /**
   * Returns the reason to reject the experiments of a case file, which have the shape that its schema requires.
   *
   * @throws UnknownNameError for an unknown operation
   */
  whyInvalid(experiments: readonly unknown[]): string | undefined;
  /** Returns the experiment that showed an anomaly, so that it can get a case of its own. */
  behind(anomaly: Anomaly, history: History): unknown;
  /** Returns the results for a JUnit report; undefined if the experiments did not start. */
  resultsOf(history: History): readonly CombinationResult[] | undefined;
}

/** The result of one pair of operations, or of one operation alone. Plain data. */
export interface CombinationResult {
  /** For example, `cancel + pay`. */
  readonly name: string;
  /** False if `--touching` excluded the combination, or if a coverage gap could hide a finding. */
  readonly isTested: boolean;
  /** The number of race and interruption trials. */
  readonly trials: number;
  /** The names of the causes found in this combination. */
  readonly causes: readonly string[];
  /** The known findings and accepted differences that occurred in this combination. */
  readonly accepted: readonly string[];
}
