/**
 * Where a job queue keeps its data. A "table" is an SQL table or a Redis key, and `*` in its name stands for any text. Tables
 * that no field lists belong to the service, even if they have the prefix. See docs/reference/job-queues.md.
 *
 * @experimental
 */
export interface JobQueue {
  /** With the name of a known queue, such as `pg-boss`, the omitted fields have that queue's values. */
  readonly name: string;
  /** The start of all the following names, with its separator: `rq:`, or `pgboss.` for a schema. */
  readonly prefix?: string;
  /** Without a `prefix`, this finds it in a call that only this queue sends. The first group is the prefix. */
  readonly signature?: RegExp;
  /** The tables with one row for each job. A missing or extra job is a finding. */
  readonly jobs?: readonly JobTable[];
  /** The tables that are not compared, such as counters and indexes, and the queue's SQL functions. */
  readonly records?: readonly string[];
  /** The Redis keys that are neither compared nor restored, since a running worker would not write them again. */
  readonly workerKeys?: readonly string[];
  /**
   * The calls that are never held, raced or lost, such as heartbeats and acknowledgements. A pattern is matched against the
   * call without its values, then its tables, and then the plain words among its values: `HSET rq:job:* rq:job:17 status started`.
   */
  readonly bookkeeping?: readonly RegExp[];
  /** The bookkeeping calls after whose reply a worker may start a job. Blocking calls such as `BRPOP` need no entry. */
  readonly dequeues?: readonly RegExp[];
  /**
   * If each named queue has its own poll, the first group finds that name in the text of the call. Such a poll is held only
   * once a job has had the name in some column, since the held polls of many queues would use up a connection pool.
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
  /** A row is a job only if each of these columns has a value that matches. Default: every row that is not among the `records`. */
  readonly where?: Readonly<Record<string, RegExp>>;
  /** A job's key with one of these suffixes, such as `:lock`, is a record. */
  readonly suffixes?: readonly string[];
  /** Conditions like `where`, of which the first match counts. Any other job is waiting. */
  readonly states?: Readonly<Partial<Record<'finished' | 'failed' | 'retrying', Readonly<Record<string, RegExp>>>>>;
}
