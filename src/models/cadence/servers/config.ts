export const SECOND_MICROS = 1_000_000;
export const MINUTE_MICROS: number = 60 * SECOND_MICROS;
export const HOUR_MICROS: number = 60 * MINUTE_MICROS;
export const DAY_MICROS: number = 24 * HOUR_MICROS;

/**
 * Timeouts per attempt (`TRY`) and per request. `STORE` applies to hosts calling the store, and `HOST` to clients and
 * workers calling hosts.
 */
export const STORE_TRY_MICROS = 450_000;
export const STORE_TIMEOUT_MICROS = 1_200_000;
export const HOST_TRY_MICROS = 600_000;
export const HOST_TIMEOUT_MICROS = 3_000_000;
export const SHORT_TIMEOUT_MICROS = 700_000;

/** Hosts ping each other while there are requests or overdue shards. */
export const PING_MICROS = 400_000;
export const PING_TRY_MICROS = 150_000;
/** If a shard has pending work and its owner has not written for this long, the store alerts the hosts. */
export const OVERDUE_MICROS = 1_000_000;

/** Duration of a worker's poll. */
export const POLL_MICROS = 500_000;

/** A task is reassigned if its worker sends no heartbeat for this long. */
export const TASK_TIMEOUT_MICROS = 900_000;
/** After this many attempts, a task's timeout doubles with each retry, up to `MAX_TASK_MICROS`. */
export const PROMPT_ATTEMPTS = 6;
export const MAX_TASK_MICROS: number = 15 * SECOND_MICROS;
/**
 * How often a decision is retried when the workflow's code is broken. The retries keep failing until the code is fixed.
 */
export const FAILED_DECISION_MICROS: number = HOUR_MICROS / 2;
export const PROVIDER_TRY_MICROS = 300_000;

/** The name of the payment provider. */
export const PROVIDER = 'payments';
