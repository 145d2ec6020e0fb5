import type { FaultKind } from '../nemesis/faults/catalogue.ts';
import type { Guarantee, Tradeoff } from '../checkers/guarantee.ts';

/**
 * The choice under a partition: CP refuses requests that it can't serve consistently, AP answers and converges later.
 */
export type CapChoice = 'CP' | 'AP';

/** The faults that a claim must survive, with their limits. */
export interface Contract {
  readonly faults: readonly FaultKind[];
  /** Maximum clock offset, in microseconds. */
  readonly clockOffsetMicros: number;
  /** Maximum clock drift, in parts per million. */
  readonly clockDriftPpm: number;
  /**
   * Maximum number of disks that are lost or damaged in a run, one at a time. Other faults keep a distance of
   * `settleMicros`; if that is 0, they may overlap with disk faults.
   */
  readonly disksLost: number;
  /** Maximum number of servers that lose power within `settleMicros`. Default: unlimited. */
  readonly powerLossesAtOnce?: number;
  /** Time that replication needs to recover from a fault, in microseconds. */
  readonly settleMicros: number;
}

/** A fault beyond the contract, and the guarantee that it breaks. */
export interface PastContract {
  readonly name: string;
  readonly description: string;
  readonly breaks: string;
  readonly kind: FaultKind;
  /** Microseconds for clocks, parts per million for clock uncertainty, number of affected servers for other faults. */
  readonly amount: number;
  /** For a `clock-jump` that shows only once a server is missed: one clock jumps by `amount`, and its server pauses so long. */
  readonly pauseMicros?: number;
}

/** A system's description of its guarantees and limits. Plain data. */
export interface Claim {
  readonly cap: CapChoice;
  readonly statement: string;
  /** Names of built-in guarantees (`capcheck list`), or custom ones. */
  readonly guarantees: readonly (string | Guarantee)[];
  /** Names of built-in trade-offs, or custom ones. They are measured, not judged. */
  readonly tradeoffs: readonly (string | Tradeoff)[];
  readonly contract: Contract;
  readonly pastContract: readonly PastContract[];
  /** Maximum time to recover after the heal, in microseconds. From then on, replicas agree and operations succeed. */
  readonly recoveryMicros: number;
}

/** Names of fault presets. */
export type PresetName =
  | 'none'
  | 'chaos-monkey'
  | 'latency-monkey'
  | 'chaos-gorilla'
  | 'chaos-kong'
  | 'doctor'
  | 'janitor'
  | 'conformity'
  | 'gameday'
  | 'leap-second'
  | 'split-brain'
  | 'swizzle'
  | 'flapping'
  | 'power-flicker'
  | 'loose-cables'
  | 'retry-storm'
  | 'foul-network'
  | 'core-heal'
  | 'everything'
  | 'leap-second-2012'
  | 'leap-restarts-2012'
  | 'lost-lease-2010'
  | 'split-brain-2013'
  | 'partition-2016'
  | 'double-dispatch-2010'
  | 'christmas-eve-2012'
  | 'metadata-overload-2015'
  | 'dns-race-2025'
  | 'new-years-eve-2016'
  | 'malformed-map-2019'
  | 'free-meals-2019'
  | 'world-cup-2014';
