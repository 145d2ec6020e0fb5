import type { IsolationLevel } from './transactions.ts';

export const SECOND_MICROS = 1_000_000;
export const HOUR_MICROS: number = 3600 * SECOND_MICROS;

/** Duration of the lease for processing a key. */
export const KEY_LEASE_MICROS = 1_500_000;
/** Bound on clock differences. Clocks may be off by 10 ms in either direction, including drift. */
export const CLOCK_MARGIN_MICROS = 20_000;

/** Timeouts for each attempt and each request. */
export const DATABASE_TRY_MICROS = 450_000;
export const DATABASE_TIMEOUT_MICROS = 1_200_000;
export const NETWORK_TRY_MICROS = 300_000;
/** The last try outlasts the latest answer of a healthy card network, and ends within the lease of the key. */
export const NETWORK_TRIES_MICROS: readonly number[] = [NETWORK_TRY_MICROS, SECOND_MICROS];
/** Longest pause between those tries. */
export const NETWORK_PAUSE_MICROS = 50_000;
export const DELIVERY_TRY_MICROS = 300_000;
/** Longest delay of a completer's sweep. It is random, because simultaneous sweeps would abort each other. */
export const SWEEP_DELAY_MICROS = 100_000;

/** An authorization without an answer is reversed after this time. A healthy card network answers sooner, even if late. */
export const REVERSAL_MICROS = 1_200_000;

/**
 * After this time, an authorization is voided. Stripe keeps most of them for seven days; this value is shorter than a
 * run.
 */
export const AUTHORIZATION_MICROS: number = 12 * HOUR_MICROS;
/** The same for a prepaid card. It is so short that expiry, captures and faults coincide. */
export const PREPAID_AUTHORIZATION_MICROS: number = 3 * SECOND_MICROS;

/**
 * Time for which the card network accepts a request under a token. Networks keep tokens for a day or more; this value
 * is shorter than the fault phase.
 */
export const TOKEN_MICROS: number = 2 * SECOND_MICROS;

/** Retention of idempotency keys, and the shorter window in which clients retry under them. */
export const RETENTION_MICROS: number = 24 * HOUR_MICROS;
export const RETRY_WINDOW_MICROS: number = 23 * HOUR_MICROS;
export const SDK_TRY_MICROS = 900_000;
export const SDK_TIMEOUT_MICROS = 2_500_000;
/** Timeouts of callers that give up early. */
export const SHORT_TIMEOUTS_MICROS: readonly number[] = [250_000, 500_000];
export const SDK_FIRST_BACK_OFF_MICROS = 60_000;
export const SDK_MAX_BACK_OFF_MICROS = 800_000;
/** Delays after which an unanswered read is also sent to another server. */
export const HEDGE_MICROS: readonly number[] = [5_000, 10_000];

export const CARD_NETWORK = 'card-network';
export const BROKER = 'broker';
export const WEBHOOKS = 'webhooks';
export const MERCHANT = 'merchant';

/** The configuration of the database. */
export interface Config {
  /** Whether a commit waits for the standby's disk. */
  readonly isStandbySynchronous: boolean;
  readonly retentionMicros: number;
  readonly keyLeaseMicros: number;
  /** The levels at which keys are claimed, and at which merchants' transactions run. */
  readonly claimLevel: IsolationLevel;
  readonly bookingLevel: IsolationLevel;
}

export const CONFIG: Config = {
  isStandbySynchronous: true,
  retentionMicros: RETENTION_MICROS,
  keyLeaseMicros: KEY_LEASE_MICROS,
  claimLevel: 'serializable',
  bookingLevel: 'serializable',
};
