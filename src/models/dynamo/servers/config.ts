import { numericSettings, type Settings } from 'capcheck/unstable/simulation';

/** The parameters of a Dynamo cluster and its clients. The field names match the plan's settings. */
export interface Config {
  /** Number of replicas of a key (N), and the numbers of replicas that a read (R) and a write (W) wait for. */
  readonly replicas: number;
  readonly readQuorum: number;
  readonly writeQuorum: number;
  readonly virtualNodes: number;
  /** Timeout for a replica's answer. */
  readonly replicaTimeoutMicros: number;
  /** A client's timeouts for a single attempt, and for the whole request including retries. */
  readonly tryTimeoutMicros: number;
  readonly requestTimeoutMicros: number;
  readonly gossipMicros: number;
  /** Number of gossip rounds without news after which a node is suspected. */
  readonly timeoutRounds: number;
  readonly handoffMicros: number;
  readonly antiEntropyMicros: number;
}

export const DEFAULT_CONFIG: Config = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  virtualNodes: 160,
  replicaTimeoutMicros: 120_000,
  tryTimeoutMicros: 500_000,
  requestTimeoutMicros: 6_000_000,
  gossipMicros: 400_000,
  timeoutRounds: 6,
  handoffMicros: 500_000,
  antiEntropyMicros: 800_000,
};

export function readConfig(settings: Settings): Config {
  return numericSettings(Object.keys(DEFAULT_CONFIG) as (keyof Config)[], settings);
}
