/**
 * `write` may change data. This includes any call with an unknown effect, such as a script or a POST.
 * `wait` may block until there is work, like `BLPOP`.
 * `other` touches no data, like `SET`, `SAVEPOINT`, `PING` or `SELECT 1`.
 */
export type CallKind = 'read' | 'write' | 'wait' | 'begin' | 'commit' | 'rollback' | 'other';

/** One request between two nodes: an SQL statement, a store's command, an HTTP request or a gRPC call. Plain data. */
export interface ServiceCall {
  /** Host names. */
  readonly from: string;
  readonly to: string;
  /** Unique in a run. */
  readonly connection: number;
  /**
   * The request with its values masked, so that the name is the same in every run: `UPDATE orders SET total = ? WHERE
   * id = ?`, `HSET order:*`, `POST /orders/*`. A commit's name lists the tables that its transaction wrote.
   */
  readonly name: string;
  /** The request with its data, on one line of limited length. */
  readonly text: string;
  readonly kind: CallKind;
  /**
   * The tables (or Redis key patterns) that the call's result or effect depends on, without schema or quotes. Includes
   * the target of an update, delete or upsert, but not of a plain insert.
   */
  readonly reads: readonly string[];
  /** The tables that the call may change, or empty if unknown. For a commit, the tables that its transaction wrote. */
  readonly writes: readonly string[];
  /** Set if the call takes an explicit lock, such as `FOR UPDATE` or an advisory lock, or watches a key. */
  readonly locks?: true;
  /** Set if the call uses `SKIP LOCKED` to skip rows that others have locked. */
  readonly skipsLocked?: true;
  /** Set for an insert or an upsert. */
  readonly inserts?: true;
  /** The columns that an update or an upsert sets, without quotes. */
  readonly assigns?: readonly string[];
  /**
   * Set if the reply doesn't show everything that the call read, or if the server runs it in several steps. Examples: a
   * write with a subquery or join, multiple statements, a procedure, or a read into a variable.
   */
  readonly isCompound?: true;
  /** Set for a write whose rows become visible one by one. */
  readonly commitsEachRow?: true;
  /** Where the call can be paused halfway, in a store-specific format. */
  readonly stallPoints?: unknown;
  /**
   * Identifies a retryable write. If the connection is lost, the database driver automatically resends the write with
   * the same id.
   */
  readonly retryId?: string;
  /** The SQL functions that the statement calls, in lower case. `?` stands for unknown code, as with `EXECUTE`. */
  readonly functions?: readonly string[];
  /**
   * The unabridged names that the call uses: exact Redis keys, or tables and user functions qualified by their schema
   * (unless it is `public`). Default: `reads` and `writes`.
   */
  readonly fullNames?: readonly string[];
  /** An id shared by all calls in a transaction, including the first and last. Undefined outside a transaction. */
  readonly transaction?: number;
  /**
   * Set if the call's transaction belongs to a session rather than a connection, so its calls may use different
   * connections.
   */
  readonly spansConnections?: true;
  /**
   * Set if the call's transaction has no separate begin or commit call, so `transaction` may be missing. Examples: a
   * single `begin; …; commit` string or, on PostgreSQL, a multi-statement string or a batch before one Sync.
   */
  readonly isBatched?: true;
  /** The file and line that made the call, if known. The path is relative to the test file. */
  readonly source?: string;
}

/** The answer to a call. Plain data. */
export interface CallReply {
  /** One short line: the command tag with the first rows, a status with the start of the body, or an error. */
  readonly text: string;
  /** For a reply with rows: like `text`, with the column name before each value. */
  readonly labelledText?: string;
  readonly isError?: true;
  /**
   * The reply's longer values, as `{ column: value }`. Redaction needs these, because it recognises secrets by their
   * column name.
   */
  readonly cells?: readonly Readonly<Record<string, string>>[];
  /** The number of rows returned or changed, if the protocol reports it. */
  readonly rows?: number;
  /** Set if an upsert inserted a new row. */
  readonly hasUpserted?: true;
  /** A checksum of all rows that the query returned, if any, as a signed 32-bit integer. */
  readonly checksum?: number;
}

/** An HTTP request from a test client, with its response. Plain data. */
export interface Exchange {
  /** Unknown for a request that was not sent with `http`. */
  readonly method?: string;
  readonly url: string;
  readonly body?: string;
  /** Undefined until the response arrives. */
  response?: { readonly status: number; readonly body: string };
}
