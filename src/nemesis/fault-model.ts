import type { FaultLimits } from './fault-definition.ts';
import type { FaultKind } from './faults/catalogue.ts';

/** The faults that a claim must survive, with their limits. */
export interface FaultModel extends FaultLimits {
  readonly faults: readonly FaultKind[];
}

/** A fault outside the fault model, and the guarantee that it breaks. */
export interface OutsideFault {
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
