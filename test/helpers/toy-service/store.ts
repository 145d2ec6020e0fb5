// An in-memory store that behaves like PostgreSQL at READ COMMITTED. The key of every table is `id`.
import type { Row } from '../../../src/services/atomicity/checker/trial.ts';
import { changesOfTable, type Snapshot } from '../../../src/services/definition/nodes/snapshot.ts';

export type Tables = Readonly<Record<string, readonly Row[]>>;

/** Each column must have the given value. */
export type Where = Row;

/** The transaction of one connection. */
export class Session {
  /** The rows that it has locked, each with its uncommitted version. Null stands for a deleted or absent row. */
  readonly rows: Map<string, { readonly table: string; readonly id: unknown; row: Row | null }> = new Map();
  isInTransaction = false;
  isClosed = false;
  waitsFor: Session | undefined = undefined;
}

export class ToyStore {
  #tables: Record<string, readonly Row[]>;
  readonly #sessions = new Set<Session>();
  readonly #sleepers: (() => void)[] = [];
  /** Far from the numbers that toy services store. */
  #lastId = 7_000;

  constructor(tables: Tables) {
    this.#tables = { ...tables };
  }

  select(session: Session, table: string, where: Where): readonly Row[] {
    const own = [...session.rows.values()].filter((one) => one.table === table);
    return own.reduce(withVersion, this.#tables[table] ?? []).filter((row) => matches(row, where));
  }

  /** Locks and replaces the matching rows, and returns them. A row that changed during a wait must still match. */
  async change(
    session: Session,
    table: string,
    where: Where,
    replace: (row: Row) => Row | null,
    { skipsLocked = false, limit = Infinity }: { readonly skipsLocked?: boolean; readonly limit?: number } = {},
  ): Promise<readonly Row[]> {
    const changed: Row[] = [];
    for (const { id } of this.select(session, table, where)) {
      if (changed.length === limit || (skipsLocked && this.#holderOf(session, table, id))) continue;
      const version = await this.#lock(session, table, id);
      const old = version.row;
      if (old === null || !matches(old, where)) continue;
      version.row = replace(old);
      changed.push(version.row ?? old);
    }
    return changed;
  }

  /** Generates an id if the row has none. Returns no row if the id is taken. */
  async insert(session: Session, table: string, row: Row): Promise<readonly Row[]> {
    const id = row['id'] ?? ++this.#lastId;
    const version = await this.#lock(session, table, id);
    return version.row === null ? [(version.row = { id, ...row })] : [];
  }

  end(session: Session, ending: 'commit' | 'rollback'): void {
    if (ending === 'commit')
      for (const version of session.rows.values())
        this.#tables[version.table] = withVersion(this.#tables[version.table] ?? [], version);
    session.rows.clear();
    session.isInTransaction = false;
    this.#sessions.delete(session);
    for (const wake of this.#sleepers.splice(0)) wake();
  }

  /** Waits until any transaction ends. */
  nextEnd(): Promise<void> {
    return new Promise((resolve) => void this.#sleepers.push(resolve));
  }

  save(): Snapshot {
    const saved = { ...this.#tables };
    let range: readonly [number, number] = [0, this.#lastId];
    return {
      capabilities: {
        locks: { hasWaiter: async () => [...this.#sessions].some(({ waitsFor }) => waitsFor) },
        sequences: { issuedRanges: () => (range[0] <= range[1] ? [range] : []) },
      },
      restore: async () => {
        const tables = Object.entries(this.#tables).sort(([a], [b]) => (a < b ? -1 : 1));
        this.#tables = { ...saved };
        range = [range[1] + 1, this.#lastId];
        return tables.flatMap(([table, rows]) => changesOfTable(table, ['id'], saved[table] ?? [], rows));
      },
    };
  }

  #holderOf(session: Session, table: string, id: unknown): Session | undefined {
    return [...this.#sessions].find((other) => other !== session && other.rows.has(keyOf(table, id)));
  }

  /** The session whose wait would close a cycle is the victim of the deadlock. */
  async #lock(session: Session, table: string, id: unknown): Promise<{ row: Row | null }> {
    this.#sessions.add(session);
    for (let holder; (holder = this.#holderOf(session, table, id));) {
      for (let other: Session | undefined = holder; other; other = other.waitsFor)
        if (other === session) throw new Error('deadlock detected');
      session.waitsFor = holder;
      await this.nextEnd();
      session.waitsFor = undefined;
      if (session.isClosed) throw new Error('connection closed');
    }
    const version = { table, id, row: this.select(session, table, { id })[0] ?? null };
    session.rows.set(keyOf(table, id), version);
    return version;
  }
}

function keyOf(table: string, id: unknown): string {
  return JSON.stringify([table, id]);
}

function matches(row: Row, where: Where): boolean {
  return Object.entries(where).every(([column, value]) => (row[column] ?? null) === value);
}

function withVersion(rows: readonly Row[], { id, row }: { id: unknown; row: Row | null }): readonly Row[] {
  const position = rows.findIndex((one) => one['id'] === id);
  return rows.toSpliced(position < 0 ? rows.length : position, 1, ...(row ? [row] : []));
}
