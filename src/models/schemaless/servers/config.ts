/** Timeouts of a worker for a storage server, and of a client for a worker, in microseconds. */
export const STORAGE_TRY_MICROS = 200_000;
export const WORKER_TRY_MICROS = 900_000;
/** Request timeouts for ordinary clients and for those that give up early. */
export const CLIENT_TIMEOUT_MICROS = 3_000_000;
export const IMPATIENT_TIMEOUT_MICROS = 500_000;
export const FIRST_BACK_OFF_MICROS = 20_000;
export const MAX_BACK_OFF_MICROS = 300_000;

/** A leader's timeout for a follower, and its delay before the next try. */
export const REPLICATION_TRY_MICROS = 150_000;
export const REPLICATION_RETRY_MICROS = 100_000;

/** Longest pause of a leader between messages to a follower. */
export const HEARTBEAT_MICROS = 350_000;
/** A follower checks for messages from its leader at random intervals between this and twice this. */
export const SILENCE_MICROS = 450_000;

/** Number of index entries that a leader writes at once. */
export const INDEX_BATCH_CELLS = 32;

/** Interval at which buffered cells are sent to their clusters. */
export const REPLAY_MICROS = 250_000;

/**
 * Maximum time for which a leader delays the answer to a poll without new cells, and the timeout of the trigger runner
 * for it.
 */
export const POLL_MICROS = 1_000_000;
export const POLL_TRY_MICROS = 1_500_000;
