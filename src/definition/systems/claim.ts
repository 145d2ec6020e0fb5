import type { HistoryClaim } from '../../checkers/core/claims/vocabulary.ts';
import type { Contract, PastContract } from '../../nemesis/contract.ts';

/** A system's guarantees, and the faults under which they hold. */
export interface Claim extends HistoryClaim {
  readonly contract: Contract;
  readonly pastContract: readonly PastContract[];
  /** Maximum time to recover after the heal, in microseconds. From then on, replicas agree and operations succeed. */
  readonly recoveryMicros: number;
}
