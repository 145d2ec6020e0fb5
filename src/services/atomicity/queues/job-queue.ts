/**
 * Describes where a job queue stores its data. A "table" is an SQL table or a Redis key, and `*` is a wildcard. Tables
 * not listed in any field belong to the service, even if they share the prefix. See docs/reference/job-queues.md.
 *
 * @experimental
 */
export interface JobQueue {
  /** The queue's name. For a known queue such as `pg-boss`, omitted fields default to its built-in values. */
  readonly name: string;
  /** The prefix of all names below, including the separator: `rq:`, or `pgboss.` for a schema. */
  readonly prefix?: string;
  /** Detects the prefix if `prefix` is not set. Must match a call unique to this queue, with the prefix in group 1. */
  readonly signature?: RegExp;
  /** The tables with one row for each job. A missing or extra job is a finding. */
  readonly jobs?: readonly JobTable[];
  /** The tables that are not compared, such as counters and indexes, and the queue's SQL functions. */
  readonly records?: readonly string[];
  /** The Redis keys that are neither compared nor restored, since a running worker would not write them again. */
  readonly workerKeys?: readonly string[];
  /**
   * Calls that are never held, raced or lost, such as heartbeats and acknowledgements. Patterns match a string made of
   * the call without its values, its tables, and any plain words in its values: `HSET rq:job:* rq:job:17 status
   * started`.
   */
  readonly bookkeeping?: readonly RegExp[];
  /** Bookkeeping calls whose reply may make a worker start a job. Blocking calls such as `BRPOP` need no entry. */
  readonly dequeues?: readonly RegExp[];
  /** Bookkeeping calls that mark a job as failed for good. Needed only if the queue may then delete the job. */
  readonly failures?: readonly RegExp[];
  /**
   * If each named queue is polled separately, group 1 extracts the name from the call. A poll is held only after its
   * name has appeared in a job's columns, since holding every queue's poll would exhaust the connection pool.
   */
  readonly polledName?: RegExp;
}

/**
 * A table of jobs. A column may be a path into JSON, such as `value.0.task`.
 *
 * @experimental
 */
export interface JobTable {
  readonly table: string;
  /** The columns that are compared. Default: all. */
  readonly columns?: readonly string[];
  /** A row counts as a job only if all of these columns match. Default: every row not covered by `records`. */
  readonly where?: Readonly<Record<string, RegExp>>;
  /** Job keys ending in one of these suffixes, such as `:lock`, are treated as `records`. */
  readonly suffixes?: readonly string[];
  /** Conditions for each job state, in the format of `where`. The first match wins. Unmatched jobs are waiting. */
  readonly states?: Readonly<
    Partial<Record<'finished' | 'cancelled' | 'failed' | 'retrying', Readonly<Record<string, RegExp>>>>
  >;
}
