import type { Vocabulary } from '../../../history/text/vocabulary.ts';
import type { ContractLimits } from '../../../nemesis/fault-definition.ts';
import type { FaultKind } from '../../../nemesis/faults/catalogue.ts';
import type { Guarantee, Tradeoff } from '../guarantee.ts';

/**
 * The choice under a partition: CP refuses requests that it cannot serve consistently, AP answers and converges later.
 */
export type CapChoice = 'CP' | 'AP';

/** The faults that a claim must survive, with their limits. */
export interface Contract extends ContractLimits {
  readonly faults: readonly FaultKind[];
}

/** A fault outside the fault model, and the guarantee that it breaks. */
export interface PastContract {
  readonly name: string;
  readonly description: string;
  readonly breaks: string;
  readonly kind: FaultKind;
  /** Microseconds for clocks, parts per million for clock uncertainty, number of affected servers for other faults. */
  readonly amount: number;
  /**
   * For a `clock-jump` that only matters during a failover: one clock jumps by `amount`, and its server pauses for this
   * long.
   */
  readonly pauseMicros?: number;
}

/** A system's description of its guarantees and limits. */
export interface Claim extends Vocabulary {
  /** Omitted for a system that makes no such choice, such as an application in front of a database. */
  readonly cap?: CapChoice;
  /** Where `cap` applies, in a sentence for reports: to which operations, and within or across regions. */
  readonly scope?: string;
  readonly statement: string;
  /** Notes that appear with every result, such as a way in which a model is stronger than the real system. */
  readonly caveats?: readonly string[];
  /** The system's guarantees. Each run is checked against all of them. */
  readonly guarantees: readonly Guarantee[];
  /** Properties that the system gives up on purpose. Trade-offs are measured, and never fail a run. */
  readonly tradeoffs: readonly Tradeoff[];
  readonly contract: Contract;
  readonly pastContract: readonly PastContract[];
  /** Maximum time to recover after the heal, in microseconds. From then on, replicas agree and operations succeed. */
  readonly recoveryMicros: number;
}
