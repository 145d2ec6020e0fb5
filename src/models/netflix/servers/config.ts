import { numericSettings, type Settings } from 'capcheck/unstable/simulation';
import type { BreakerSettings } from './circuit-breaker.ts';

/** Parameters of a gateway, named as in the plan's settings. */
export interface Config extends BreakerSettings {
  /** The limit of concurrent calls to a dependency. */
  readonly callsAtOnce: number;
  /** The limit of attempts per call. */
  readonly maxAttempts: number;
  /** Processing time of a request at a gateway. */
  readonly workMicros: number;
}

/** Hystrix's defaults are a window of 10 s, 20 calls, 50 % and a sleep of 5 s. Runs are short, so the other values are smaller here. */
const BREAKER = { windowMicros: 3_000_000, failurePercent: 50 } as const;
export const MAX_SLEEP_MICROS = 1_000_000;

export function readConfig(settings: Settings): Config {
  return {
    ...BREAKER,
    ...numericSettings(['workMicros', 'minCalls', 'sleepMicros', 'callsAtOnce', 'maxAttempts'], settings),
  };
}

/**
 * The maximum time that a request may spend queueing and being processed at a gateway. It is shorter than the devices'
 * timeout.
 */
export const QUEUE_MICROS = 400_000;
/** A gateway's timeout for one instance of a dependency. */
export const INSTANCE_TRY_MICROS = 80_000;
/** A gateway's timeout for a quorum of the user service. */
export const QUORUM_MICROS = 300_000;
/** The longest delay before automation next rescales a load balancer. */
export const SCALING_MICROS = 3_000_000;
/** The retry budget: retries per 100 calls, and a reserve. */
export const RETRY_PERCENT = 20;
export const RETRY_RESERVE = 3;

/** How long a gateway serves a cached catalogue or billing record before refreshing it. */
export const FRESH_MICROS = 5_000_000;
/** How long playback waits for a record after a cache miss. */
export const MISS_MICROS = 50_000;

/** How often a service instance renews its lease in the registry, and how long the lease lasts. */
export const RENEW_MICROS = 500_000;
export const LEASE_MICROS = 1_600_000;

/**
 * A device's retry limits: the timeout per attempt, the total time it may spend on timeouts, and the number of
 * attempts. For playback, only consecutive timeouts count towards the total.
 */
export const GATEWAY_TRY_MICROS = 500_000;
export const MAX_SILENCE_MICROS = 6_000_000;
export const MAX_TRIES = 60;
/** Time that a device stays with a remote gateway, like the time-to-live of a DNS record. */
export const AWAY_MICROS = 1_000_000;
/** Bounds of the device's backoff after a rejection. */
export const FIRST_BACK_OFF_MICROS = 50_000;
export const MAX_BACK_OFF_MICROS = 400_000;

/** The best encoding of each title. */
export const ENCODINGS: Readonly<Record<string, string>> = {
  crown: '4k-hdr',
  dark: '4k',
  ozark: '1080p-hdr',
  roma: '1080p',
  witcher: '720p',
};

/** The encoding that every title has. */
export const FALLBACK_ENCODING = 'sd';
