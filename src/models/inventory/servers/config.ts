export const SECOND_MICROS = 1_000_000;

/** Lifetime of a reservation. */
export const LIFE_MICROS: number = 15 * 60 * SECOND_MICROS;

/**
 * Bound on clock errors. Clocks of stock servers may be off by 12 ms, drift by another 10 ms, and after a leap second
 * run slow by 12 parts per million for the rest of a run.
 */
export const CLOCK_ERROR_MICROS = 25_000;

/** Duration of a lock's lease, interval of renewals, and idle time after which it is released. */
export const LOCK_LEASE_MICROS = 500_000;
export const LOCK_RENEWAL_MICROS = 150_000;
export const LOCK_IDLE_MICROS = 900_000;
/** A lease that ends between two renewals, so that shops lose locks all the time without noticing. */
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
/** Delay before retrying if a reservation remains although a shop reports its end: this leader may be outdated. */
export const REMAINING_RETRY_MICROS: number = 5 * SECOND_MICROS;
