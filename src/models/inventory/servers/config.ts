export const SECOND_MICROS = 1_000_000;

/** Lifetime of a reservation. */
export const LIFE_MICROS: number = 15 * 60 * SECOND_MICROS;

/**
 * The maximum clock error. A stock server's clock may be offset by 12 ms and drift by another 10 ms. After a leap
 * second, it also runs 12 ppm slow for the rest of the run.
 */
export const CLOCK_ERROR_MICROS = 25_000;

/** How long a lock's lease lasts, how often a shop renews it, and how long a shop keeps a lock that it is not using. */
export const LOCK_LEASE_MICROS = 500_000;
export const LOCK_RENEWAL_MICROS = 150_000;
export const LOCK_IDLE_MICROS = 900_000;
/** A lease that is shorter than the renewal interval, so that shops constantly lose their locks without noticing. */
export const SHORT_LOCK_LEASE_MICROS = 50_000;

/** Timeouts for each attempt and each request. */
export const STOCK_TRY_MICROS = 250_000;
export const STOCK_TIMEOUT_MICROS = 500_000;
export const YIELD_TRY_MICROS = 150_000;
export const SHOP_TRY_MICROS = 800_000;
export const CLIENT_TIMEOUT_MICROS = 2_000_000;
/** Timeout of readers that give up early. */
export const READER_TIMEOUT_MICROS = 600_000;
export const FIRST_BACK_OFF_MICROS = 20_000;
export const MAX_BACK_OFF_MICROS = 300_000;
export const EXPIRY_RETRY_MICROS = 100_000;
/**
 * The retry delay when a shop reports that a reservation has ended, but this server still sees it as held. That
 * suggests that this server is no longer the leader.
 */
export const REMAINING_RETRY_MICROS: number = 5 * SECOND_MICROS;
