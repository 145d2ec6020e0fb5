import type { FaultLimits } from './fault-definition.ts';
import type { FaultKind } from './faults/catalogue.ts';

/** The faults that a claim must survive, with their limits. */
export interface FaultModel extends FaultLimits {
  readonly faults: readonly FaultKind[];
  /** Whether the servers outside a core may fail forever. Some seeds then have the schedule `permanent`. Default: false. */
  readonly hasPermanentFaults?: boolean;
}

/**
 * A fault outside the fault model, and the guarantee that it breaks.
 *
 * @experimental
 */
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

/** The limits of a test's random faults. A scenario may exceed them. */
export interface TestFaultLimits {
  /**
   * Whether a fault may begin during another one, or during the recovery from it. Default: true, except if a test without
   * a cluster runs live or sets `faultMillis`, or a cluster must stay available under faults.
   */
  readonly overlap?: boolean;
  /** The number of hosts of each role that may lose power in one run, by any kind of fault. Default: all. */
  readonly powerLossHosts?: number;
  /** The number of hosts of each role whose disk may be damaged or lost in one run. Default: a minority, but at least 1. */
  readonly damagedHosts?: number;
}
