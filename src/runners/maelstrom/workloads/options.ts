/** Options of Maelstrom's workloads, named after their flags. Plain data. */
export interface MaelstromOptions {
  /** The neighbors that `broadcast` offers to nodes. Default: `grid`. */
  readonly topology?: string;
  /** The isolation levels that transactions must satisfy. Default: `strict-serializable`. */
  readonly consistencyModels?: readonly string[];
  /** The number of keys in use at a time. Default: 3. */
  readonly keyCount?: number;
  /** Default: 4. */
  readonly maxTxnLength?: number;
  /** Default: 16. */
  readonly maxWritesPerKey?: number;
  /** The fraction of requests that must be answered, from 0 to 1. Default: 1 for `echo`, otherwise no limit. */
  readonly availability?: number;
  /** The mean latency of the network, on which the timeout of `lin-kv` depends. Default: 0. */
  readonly latencyMicros?: number;
}

/** The key options with their defaults. Three uniform keys collide as often as Maelstrom's ten exponential ones. */
export function keyOptions({ keyCount = 3, maxWritesPerKey = 16 }: MaelstromOptions): {
  readonly keyCount: number;
  readonly maxWritesPerKey: number;
} {
  return { keyCount, maxWritesPerKey };
}
