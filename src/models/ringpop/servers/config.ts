import { numericSettings, type Settings } from 'capcheck/unstable/simulation';

/**
 * The parameters of a node and its clients. The field names match the plan's settings. The protocol period is the same
 * as in ringpop, but the timeouts are shorter, so that a half-minute run covers what would take a real cluster several
 * minutes.
 */
export interface Config {
  readonly protocolPeriodMicros: number;
  readonly pingTimeoutMicros: number;
  readonly pingRequestTimeoutMicros: number;
  /** Number of helpers for an indirect probe. */
  readonly helpers: number;
  readonly suspicionMicros: number;
  /** How often the healer runs. Each time, each of the n nodes looks for lost members with probability 3/n. */
  readonly healerMicros: number;
  readonly virtualNodes: number;
  /** Timeout for a forwarded request, and number of tries. */
  readonly forwardTimeoutMicros: number;
  readonly forwardTries: number;
  /** Time without a report after which a driver is forgotten. */
  readonly forgetMicros: number;
  /** A client's timeouts for a single attempt, and for the whole request including retries. */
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
