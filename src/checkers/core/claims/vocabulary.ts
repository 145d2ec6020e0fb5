import type { Vocabulary } from '../../../history/text/vocabulary.ts';
import type { Guarantee, Tradeoff } from '../guarantee.ts';

/**
 * The choice under a partition: CP refuses requests that it cannot serve consistently, AP answers and converges later.
 */
export type CapChoice = 'CP' | 'AP';

/** The part of a claim that is checked against a history. */
export interface HistoryClaim extends Vocabulary {
  /** Omitted for a system that makes no such choice, such as an application in front of a database. */
  readonly cap?: CapChoice;
  /** Where `cap` applies, in a sentence for reports: to which operations, and within or across regions. */
  readonly scope?: string;
  /**
   * If `cap` applies only to some requests, describes which ones, such as `eventually consistent reads`. Reports show
   * this next to the verdict.
   */
  readonly capOnlyFor?: string;
  readonly statement: string;
  /** Notes that appear with every result, such as a way in which a model is stronger than the real system. */
  readonly caveats?: readonly string[];
  /** The system's guarantees. Each run is checked against all of them. */
  readonly guarantees: readonly Guarantee[];
  /** Properties that the system gives up on purpose. Trade-offs are measured, and never fail a run. */
  readonly tradeoffs: readonly Tradeoff[];
}
