export const SECOND_MICROS = 1_000_000;
export const MINUTE_MICROS: number = 60 * SECOND_MICROS;
export const HOUR_MICROS: number = 60 * MINUTE_MICROS;
export const DAY_MICROS: number = 24 * HOUR_MICROS;

/** Timeouts for each attempt and each request: of hosts for the store, and of clients and workers for hosts. */
export const STORE_TRY_MICROS = 450_000;
export const STORE_TIMEOUT_MICROS = 1_200_000;
export const HOST_TRY_MICROS = 600_000;
export const HOST_TIMEOUT_MICROS = 3_000_000;
export const SHORT_TIMEOUT_MICROS = 700_000;

/** Hosts ping each other while there are requests or overdue shards. */
export const PING_MICROS = 400_000;
export const PING_TRY_MICROS = 150_000;
/** Time after which the store reminds the hosts of a shard that has work, if its owner has not written. */
export const OVERDUE_MICROS = 1_000_000;

/** Duration of a worker's poll. */
export const POLL_MICROS = 500_000;

/** Time without a heartbeat from its worker after which a task is given to another one. */
export const TASK_TIMEOUT_MICROS = 900_000;
/** Number of attempts after which the timeout of a task doubles with each further one, up to the maximum. */
export const PROMPT_ATTEMPTS = 6;
export const MAX_TASK_MICROS: number = 15 * SECOND_MICROS;
/** Interval of the decisions of a workflow whose code is broken. They fail until it is fixed. */
export const FAILED_DECISION_MICROS: number = HOUR_MICROS / 2;
export const PROVIDER_TRY_MICROS = 300_000;

/** The name of the payment provider. */
export const PROVIDER = 'payments';
