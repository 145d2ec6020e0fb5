/**
 * `write`: it may change data; so does every call whose effect is unknown, such as a script or a POST. `wait`: it may block
 * until there is work, as `BLPOP`. `other`: it touches no data, as `SET`, `SAVEPOINT`, `PING` or `SELECT 1`.
 */
export type CallKind = 'read' | 'write' | 'wait' | 'begin' | 'commit' | 'rollback' | 'other';

/** One request between two nodes: an SQL statement, a store's command or an HTTP request. Plain data. */
export interface Call {
  /** Host names. */
  readonly from: string;
  readonly to: string;
  /** Unique in a run. */
  readonly connection: number;
  /**
   * The request without its data, so equal in all runs: `UPDATE orders SET total = ? WHERE id = ?`, `HSET order:*`,
   * `POST /orders/*`. A commit is named by the writes of its transaction.
   */
  readonly name: string;
  /** The request with its data, on one line of limited length. */
  readonly text: string;
  readonly kind: CallKind;
  /**
   * The tables on which its result or effect depends, without schema or quotes; for Redis, patterns of keys. The table of an
   * update, a deletion or an upsert is among them, but not that of a plain insert.
   */
  readonly reads: readonly string[];
  /** The tables that it may change; empty if they are unknown. For a commit, those of its transaction. */
  readonly writes: readonly string[];
  /** Set if it takes an explicit lock, as `FOR UPDATE` or an advisory lock, or watches a key. */
  readonly locks?: true;
  /** Set if it passes over rows that others have locked, with `SKIP LOCKED`. */
  readonly skipsLocked?: true;
  /** Set for an insert or an upsert. */
  readonly inserts?: true;
  /** The columns that an update or an upsert sets, without quotes. */
  readonly assigns?: readonly string[];
  /**
   * Set if the reply does not show all that it has read, or if it takes several steps in the server: a write with a subquery
   * or a join, several statements, a procedure, or a read into a variable.
   */
  readonly isCompound?: true;
  /** Set for a write whose rows become visible one by one. */
  readonly commitsEachRow?: true;
  /** Where it can be held halfway, in a form that only its store reads. */
  readonly stallPoints?: unknown;
  /** Set for a write that its driver sends once more after a lost connection. Both attempts have the same id. */
  readonly retryId?: string;
  /** The SQL functions that it calls, in lower case. `?` stands for code that its text does not show, as with `EXECUTE`. */
  readonly functions?: readonly string[];
  /** Its exact keys, or its tables and user-defined functions with any schema but `public`. Default: `reads` and `writes`. */
  readonly fullNames?: readonly string[];
  /** Unique in a run; shared by all calls of a transaction, including its first and last. Absent outside of one. */
  readonly transaction?: number;
  /** Set if its transaction belongs to a session, and so may use another connection for each call. */
  readonly spansConnections?: true;
  /**
   * Set if it is in a transaction that no call of its own begins or ends, so that it may lack `transaction`: the text
   * `begin; …; commit`, and on PostgreSQL a text of several statements, or a batch before one Sync.
   */
  readonly isBatched?: true;
  /** The file and line that sent it, if they are known. The path is relative to the test file. */
  readonly source?: string;
}

/** The answer to a call. Plain data. */
export interface CallReply {
  /** One short line: the command tag with the first rows, a status with the start of the body, or an error. */
  readonly text: string;
  /** For a reply with rows: like `text`, with the column name before each value. */
  readonly labelledText?: string;
  readonly isError?: true;
  /** The longer values in these texts as `{ column: value }`, since only its column shows that a value is a secret. */
  readonly cells?: readonly Readonly<Record<string, string>>[];
  /** The number of rows that it returned or changed, if the protocol says so. */
  readonly rows?: number;
  /** Set if an upsert has found no row, and so inserted one. */
  readonly hasUpserted?: true;
  /** Of all the rows that a query has returned, if any. */
  readonly checksum?: number;
}
