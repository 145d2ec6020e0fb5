/** Options of Maelstrom's workloads, named after their flags. Plain data. */
export interface MaelstromOptions {
  /** The neighbors that `broadcast` offers to nodes. Default: `grid`. */
  readonly topology?: string;
  /** The isolation levels that transactions must satisfy. Default: `strict-serializable`. */
  readonly consistencyModels?: readonly string[];
  /** The number of keys in use at a time. Default: 3. */
  readonly keyCount?: number;
  /** The maximum number of steps in a transaction. Default: 4. */
  readonly maxTxnLength?: number;
  /** The maximum number of writes to one key. Default: 16. */
  readonly maxWritesPerKey?: number;
  /** The fraction of requests that must be answered, from 0 to 1. Default: 1 for `echo`, otherwise no limit. */
  readonly availability?: number;
  /** The mean latency of the network, on which the timeout of `lin-kv` depends. Default: 0. */
  readonly latencyMicros?: number;
}

/**
 * Applies the defaults for the key options. Three uniformly chosen keys collide as often as Maelstrom's ten
 * exponentially distributed keys.
 */
export function keyOptions({ keyCount = 3, maxWritesPerKey = 16 }: MaelstromOptions): {
  readonly keyCount: number;
  readonly maxWritesPerKey: number;
} {
  return { keyCount, maxWritesPerKey };
}
