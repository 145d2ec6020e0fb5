import { Component, type ReplicatedRowStore, type RowStore } from 'capcheck/unstable/parts';
import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';
import type { Selected } from './messages.ts';

/**
 * Isolation levels as PostgreSQL implements them: `read committed` reads the latest commit at each statement;
 * `repeatable read` reads one snapshot, and aborts if a row to be written was changed after it; `serializable` also
 * aborts if concurrent transactions may have no serial order.
 */
export type IsolationLevel = 'read committed' | 'repeatable read' | 'serializable';

/** The underlying store. Its rows are replaced when the server becomes leader again. */
type Store = Pick<ReplicatedRowStore, 'rows' | 'change'>;

/**
 * Thrown when a transaction can't continue at its isolation level, or would deadlock. It had no effect and can be
 * retried.
 */
class AbortedError extends Error {
  override readonly name = 'AbortedError';
}

/** The result of a transaction. `unknown` means that it may have committed, or may still commit. */
export type TransactionResult<R> =
  { readonly status: 'committed'; readonly result: R } | { readonly status: 'aborted' | 'unknown' };

/** One in this many statements reads a page that is not in memory. Other transactions run in the meantime. */
const PAGE_MISS_ONE_IN = 4;
const PAGE_MICROS = 2_000;
/** A transaction is aborted when it has waited this long for its next statement. */
const IDLE_IN_TRANSACTION_MICROS = 400_000;

/** A transaction's pending change to a row. `row` is null for a deletion. */
interface Change {
  readonly table: string;
  readonly id: string;
  readonly row: unknown;
}

/** Asserts the constraints of the tables after a commit, given each changed row and its previous version. */
export type Verifier = (
  host: Host,
  rows: RowStore,
  changes: readonly (Change & { readonly before: unknown })[],
) => void;

/**
 * The previous version of a row, kept for snapshots that predate the change. `row` is undefined if the row did not
 * exist.
 */
interface OldVersion extends Change {
  /** The sequence number of the commit that replaced this version. */
  readonly replacedBy: number;
  readonly item: string;
}

/**
 * The read and write sets of a committed serializable transaction. They are kept until all overlapping transactions
 * have ended.
 */
interface Footprint {
  readonly commit: number;
  readonly reads: ReadonlySet<string>;
  readonly writes: ReadonlySet<string>;
  /** Whether the transaction read a row that a concurrent transaction overwrote and committed first. */
  readonly hasMissedWrite: boolean;
}

/** Runs transactions concurrently on the database primary, using snapshots and row locks. */
export class TransactionManager extends Component<{ host: Host<Selected>; store: Store; verify: Verifier }> {
  /** The holder of each row lock. */
  readonly locks: Map<string, Transaction> = new Map();
  readonly released: Condition = new Condition(this.host, 'a row lock');
  readonly #rows: RowStore = this.store.rows;
  readonly #running = new Set<Transaction>();
  #commits = 0;
  /** The oldest commit that a snapshot can still read from. Older row versions are discarded. */
  #horizon = 0;
  #oldVersions: OldVersion[] = [];
  #footprints: Footprint[] = [];

  /** Number of the last commit. */
  get commits(): number {
    return this.#commits;
  }

  /**
   * Runs a transaction. Its locks are released as soon as its record is appended to the log. The call returns once that
   * record, and all data the transaction may have read, is durable on both the primary and the standby.
   *
   * @param client the server that began it
   */
  *run<R>(
    type: string,
    level: IsolationLevel,
    client: string,
    body: (tx: Transaction) => Task<R>,
  ): Task<TransactionResult<R>> {
    const transaction = new Transaction(this, level, client);
    this.#running.add(transaction);
    try {
      const result = yield* body(transaction);
      if (this.store.rows !== this.#rows) return { status: 'aborted' };
      const footprint = level === 'serializable' ? this.#footprintOf(transaction) : undefined;
      const isCommitted = yield* this.store.change(type, (rows) => {
        if (transaction.changes.size > 0) this.#apply(transaction, rows);
        if (footprint !== undefined) this.#footprints.push({ ...footprint, commit: this.#commits });
        this.#end(transaction);
      });
      return isCommitted ? { status: 'committed', result } : { status: 'unknown' };
    } catch (error) {
      if (!(error instanceof AbortedError)) throw error;
      this.host.reachable(`stripe: transaction aborted, ${error.message}`);
      return { status: 'aborted' };
    } finally {
      this.#end(transaction);
    }
  }

  /** Returns a row as of the given commit. */
  rowAt(table: string, id: string, commit: number): unknown {
    const old = this.#firstVersionAfter(itemOf(table, id), commit);
    return old === undefined ? this.#rows.get(table, id) : old.row;
  }

  /** Returns a table's rows as of the given commit, with a transaction's uncommitted `changes` applied on top. */
  tableAt(table: string, commit: number, changes: Iterable<Change>): readonly unknown[] {
    const own = [...changes].filter((change) => change.table === table);
    if (commit === this.#commits && own.length === 0) return this.#rows.rows(table);
    const rows = new Map(this.#rows.entries(table));
    for (const { replacedBy, id, row, ...old } of this.#oldVersions.toReversed()) {
      if (replacedBy <= commit || old.table !== table) continue;
      if (row === undefined) rows.delete(id);
      else rows.set(id, row);
    }
    for (const { id, row } of own)
      if (row === null) rows.delete(id);
      else rows.set(id, row);
    return [...rows.values()];
  }

  isChangedSince(item: string, commit: number): boolean {
    return this.#firstVersionAfter(item, commit) !== undefined;
  }

  #firstVersionAfter(item: string, commit: number): OldVersion | undefined {
    this.host.always(commit >= this.#horizon, 'the versions of a snapshot are kept while it is in use', () => ({
      commit,
      horizon: this.#horizon,
      item,
    }));
    if (commit === this.#commits) return undefined;
    return this.#oldVersions.find((old) => old.replacedBy > commit && old.item === item);
  }

  /**
   * Validates a transaction under serializable snapshot isolation (Cahill, Röhm, Fekete, SIGMOD 2008). Every
   * non-serializable execution contains a chain in which T1 misses a write by T2, and T2 misses a write by T3. The
   * transaction whose commit would complete such a chain is aborted.
   */
  #footprintOf({ snapshot, reads, writes }: Transaction): Omit<Footprint, 'commit'> {
    const besides = this.#footprints.filter(({ commit }) => commit > snapshot);
    const missed = besides.filter((other) => isOverlapping(reads, other.writes));
    const isMissed = besides.some((other) => isOverlapping(writes, other.reads));
    if (missed.some(({ hasMissedWrite }) => hasMissedWrite) || (missed.length > 0 && isMissed))
      throw new AbortedError('no serial order');
    return { reads, writes, hasMissedWrite: missed.length > 0 };
  }

  #apply(transaction: Transaction, rows: RowStore): void {
    const { changes, level, snapshot } = transaction;
    for (const item of changes.keys()) {
      this.host.always(
        this.locks.get(item) === transaction,
        'a transaction holds the locks of the rows that it commits',
        () => ({ item }),
      );
      const isFirst = level === 'read committed' || !this.isChangedSince(item, snapshot);
      this.host.always(isFirst, 'of two concurrent snapshots, only one changes a row', () => ({
        level,
        item,
        snapshot,
      }));
    }
    const changed = [...changes.values()].map((change) => ({ ...change, before: rows.get(change.table, change.id) }));
    const verifySnapshots = this.#watchSnapshots(transaction);
    this.#commits++;
    for (const [item, { table, id, row }] of changes) {
      this.#oldVersions.push({ replacedBy: this.#commits, item, table, id, row: rows.get(table, id) });
      rows.put(table, id, row);
    }
    this.verify(this.host, rows, changed);
    verifySnapshots();
  }

  /**
   * Records what concurrent snapshots see before a commit. Returns a function to call after the commit, which asserts
   * that those snapshots are unchanged.
   */
  #watchSnapshots(writer: Transaction): () => void {
    const changes = [...writer.changes.values()];
    const readers = [...this.#running].filter((other) => other !== writer && other.level !== 'read committed');
    const viewOf = ({ snapshot, reads }: Transaction): readonly unknown[] =>
      changes.flatMap(({ table, id }) => [
        this.rowAt(table, id, snapshot),
        // Counting takes O(rows), so check only the tables that the reader has scanned.
        reads.has(table) ? this.tableAt(table, snapshot, []).length : 0,
      ]);
    const views = readers.map((reader) => [reader, viewOf(reader)] as const);
    return () => {
      for (const [reader, before] of views) {
        const isSame = viewOf(reader).every((seen, i) => seen === before[i]);
        this.host.always(isSame, 'a commit is invisible to older snapshots', () => ({ before }));
        const isConflicting = [...writer.changes.keys()].every((item) => this.isChangedSince(item, reader.snapshot));
        this.host.always(isConflicting, 'older snapshots cannot overwrite the rows of a commit', () => ({
          snapshot: reader.snapshot,
        }));
      }
    };
  }

  #end(transaction: Transaction): void {
    if (!this.#running.delete(transaction)) return;
    for (const item of transaction.locked) this.locks.delete(item);
    this.host.always(this.#running.size > 0 || this.locks.size === 0, 'no lock outlasts its transaction', () => ({
      runningSize: this.#running.size,
      locksSize: this.locks.size,
    }));
    this.#forget();
    if (transaction.locked.length > 0) this.released.notify();
  }

  /** Discards the old row versions and footprints that no running transaction needs. */
  #forget(): void {
    let oldest = this.#commits;
    for (const { level, snapshot } of this.#running) {
      if (level === 'read committed') continue;
      oldest = snapshot;
      break;
    }
    this.#horizon = oldest;
    this.#oldVersions = this.#oldVersions.filter(({ replacedBy }) => replacedBy > oldest);
    this.#footprints = this.#footprints.filter(({ commit }) => commit > oldest);
  }
}

/** A transaction in progress. Each method is a statement. */
export class Transaction {
  /** The sequence number of the last commit that is visible to this transaction. */
  snapshot: number;
  /** The rows and tables that this transaction has read and written. Used to detect serialization conflicts. */
  readonly reads: Set<string> = new Set();
  readonly writes: Set<string> = new Set();
  readonly changes: Map<string, Change> = new Map();
  readonly locked: string[] = [];
  readonly #manager: TransactionManager;
  readonly #client: string;
  readonly level: IsolationLevel;
  #waitsFor: Transaction | undefined = undefined;

  constructor(manager: TransactionManager, level: IsolationLevel, client: string) {
    this.#client = client;
    this.#manager = manager;
    this.level = level;
    this.snapshot = manager.commits;
  }

  /** Marks a step of this transaction in the sequence diagram of reports. */
  annotate(describe: () => string): void {
    this.#manager.host.annotate('step', () => ({ text: describe() }));
  }

  /** In an interactive transaction: returns the selected rows to the client, and waits for its next statement. */
  *awaitClient(): Task<void> {
    const next = yield* this.#manager.host.call(this.#client, { kind: 'selected' }, IDLE_IN_TRANSACTION_MICROS);
    if (next === undefined) throw new AbortedError('idle for too long');
  }

  /** `SELECT` by primary key. The table determines the type of the row. */
  *get<R>(table: string, id: string): Task<R | undefined> {
    yield* this.#execute();
    return this.#read(table, id) as R | undefined;
  }

  /** `SELECT` of a whole table, in the order in which rows were inserted. */
  *rows<R>(table: string): Task<readonly R[]> {
    yield* this.#execute();
    this.reads.add(table);
    return this.#manager.tableAt(table, this.snapshot, this.changes.values()) as readonly R[];
  }

  /** `SELECT … FOR UPDATE`: no other transaction can write the row until this transaction ends. */
  *lock<R>(table: string, id: string): Task<R | undefined> {
    yield* this.#execute();
    yield* this.#acquire(itemOf(table, id));
    return this.#read(table, id) as R | undefined;
  }

  /** `INSERT` or `UPDATE`. If `row` is null, `DELETE`. */
  *put(table: string, id: string, row: unknown): Task<void> {
    yield* this.#execute();
    const item = itemOf(table, id);
    yield* this.#acquire(item);
    this.writes.add(item).add(table);
    this.changes.set(item, { table, id, row });
  }

  /**
   * Starts a statement, sometimes with a delay that simulates a disk read. At `read committed`, every statement takes a
   * new snapshot.
   */
  *#execute(): Task<void> {
    const { host } = this.#manager;
    if (host.randomBelow(PAGE_MISS_ONE_IN) === 0) yield* host.sleep(host.randomBelow(PAGE_MICROS));
    if (this.level === 'read committed') this.snapshot = this.#manager.commits;
  }

  #read(table: string, id: string): unknown {
    const item = itemOf(table, id);
    this.reads.add(item);
    const own = this.changes.get(item);
    return own === undefined ? this.#manager.rowAt(table, id, this.snapshot) : (own.row ?? undefined);
  }

  /** Waits for a row lock. The first transaction to change a row wins; others with an older snapshot are aborted. */
  *#acquire(item: string): Task<void> {
    const { locks, released, host } = this.#manager;
    for (let holder = locks.get(item); holder !== undefined && holder !== this; holder = locks.get(item)) {
      for (let next: Transaction | undefined = holder; next !== undefined; next = next.#waitsFor)
        if (next === this) throw new AbortedError('deadlock');
      host.reachable('stripe: transaction waits for a row lock');
      this.#waitsFor = holder;
      yield* released.wait(Infinity);
      this.#waitsFor = undefined;
    }
    if (locks.get(item) === undefined) {
      locks.set(item, this);
      this.locked.push(item);
    }
    if (this.level === 'read committed') this.snapshot = this.#manager.commits;
    else if (this.#manager.isChangedSince(item, this.snapshot))
      throw new AbortedError('row changed after its snapshot');
  }
}

function itemOf(table: string, id: string): string {
  return `${table}/${id}`;
}

function isOverlapping(some: ReadonlySet<string>, others: ReadonlySet<string>): boolean {
  for (const item of some) if (others.has(item)) return true;
  return false;
}
