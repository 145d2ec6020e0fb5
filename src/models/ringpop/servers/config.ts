import { numericSettings, type Settings } from 'capcheck/unstable/simulation';

/**
 * Parameters of a node and its clients, by the names in the plan's settings. The protocol period is ringpop's; the
 * timeouts are shorter, so that half a minute covers what takes a real cluster several.
 */
export interface Config {
  readonly protocolPeriodMicros: number;
  readonly pingTimeoutMicros: number;
  readonly pingRequestTimeoutMicros: number;
  /** Number of helpers for an indirect probe. */
  readonly helpers: number;
  readonly suspicionMicros: number;
  /** Interval at which the healer looks for lost members, with probability 3/n. */
  readonly healerMicros: number;
  readonly virtualNodes: number;
  /** Timeout for a forwarded request, and number of tries. */
  readonly forwardTimeoutMicros: number;
  readonly forwardTries: number;
  /** Time without a report after which a driver is forgotten. */
  readonly forgetMicros: number;
  /** A client's timeout for one node, and for a request over all nodes. */
  readonly tryTimeoutMicros: number;
  readonly requestTimeoutMicros: number;
  /** Whether the trip store commits only once its standby has the write. Default: true. */
  readonly isStandbySynchronous?: boolean;
}

export const DEFAULT_CONFIG: Config = {
  protocolPeriodMicros: 200_000,
  pingTimeoutMicros: 150_000,
  pingRequestTimeoutMicros: 500_000,
  helpers: 3,
  suspicionMicros: 2_000_000,
  healerMicros: 3_000_000,
  virtualNodes: 100,
  forwardTimeoutMicros: 120_000,
  forwardTries: 2,
  forgetMicros: 8_000_000,
  tryTimeoutMicros: 500_000,
  requestTimeoutMicros: 6_000_000,
};

export function readConfig(settings: Settings): Config {
  return numericSettings(Object.keys(DEFAULT_CONFIG) as Exclude<keyof Config, 'isStandbySynchronous'>[], settings);
}
