import type { HistoryClaim } from '../../checkers/core/claims/vocabulary.ts';
import type { FaultModel, OutsideFault } from '../../nemesis/fault-model.ts';

/** A system's guarantees, and the faults under which they hold. */
export interface Claim extends HistoryClaim {
  readonly faultModel: FaultModel;
  readonly outsideFaultModel: readonly OutsideFault[];
  /** Maximum time to recover after the heal, in microseconds. From then on, replicas agree and operations succeed. */
  readonly recoveryMicros: number;
}
