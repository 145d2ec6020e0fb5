import { DurableLog } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import type { Layout } from './layout.ts';
import type { Cell, CellRecord, LogEnd, LogRecord, TermStart } from './messages.ts';
import { ShardTable } from './shard-table.ts';

const CURSOR = 'indexed';

/**
 * A server's copy of its cluster's log, and the resulting state: the terms, the shards, and copies of other clusters'
 * cells.
 */
export class ClusterLog extends DurableLog<LogRecord> {
  readonly format: CellFormatV1;
  table: ShardTable;
  /** Buffered copies of other clusters' cells, keyed by request id. */
  readonly buffered: Map<string, Cell> = new Map();
  /** The terms in the log, in order. */
  terms: readonly TermStart[] = [];
  /** Number of records that this server knows to be committed. It is 0 after a restart. */
  #committed = 0;
  readonly cluster: string;
  readonly #layout: Layout;
  #indexed: number;

  constructor(host: Host, layout: Layout) {
    super(host, 'cells');
    this.#layout = layout;
    this.cluster = `cluster ${layout.clusters.findIndex((members) => members.includes(host.name))}`;
    this.format = host.version === 1 ? new CellFormatV1() : new CellFormatV2();
    this.#indexed = host.read<number>(CURSOR).at(-1) ?? 0;
    this.table = new ShardTable({ host, layout });
    this.entries.forEach((record, at) => this.#apply(record, at + 1));
  }

  get end(): LogEnd {
    return { term: this.terms.at(-1)?.term ?? 0, length: this.entries.length };
  }

  /**
   * How many log records have been indexed. This cursor is not synced to disk, because indexing a record again is
   * harmless.
   */
  get indexed(): number {
    return this.#indexed;
  }

  markIndexed(length: number): void {
    if (length <= this.#indexed) return;
    this.#indexed = length;
    this.host.append(CURSOR, length);
  }

  /**
   * Asserts that the first `length` records are safe to treat as committed in `term`. Being on a majority is enough
   * only if the last record is from the current term, because elections compare the terms of the last records.
   */
  verifyCommitted(length: number, term: number): void {
    if (length <= this.#committed) return;
    const lastTerm = this.terms.findLast(({ start }) => start < length)?.term ?? 0;
    this.host.always(lastTerm >= term, 'a commit includes a record of the current term', () => ({
      length,
      lastTerm,
      term,
    }));
    for (; this.#committed < length; this.#committed++)
      this.host.assertAgreed(this.cluster, this.#committed, this.entries[this.#committed]);
  }

  override append(record: LogRecord): void {
    super.append(record);
    this.#apply(record, this.entries.length);
  }

  /** Truncates this log at the point where it diverges from the leader's, given the terms in the leader's log. */
  alignWith(terms: readonly TermStart[]): void {
    const { length } = this.entries;
    const differing = this.terms.findIndex(({ term }, i) => term !== terms[i]?.term);
    this.host.sometimes("schemaless: a leader lacks a follower's term", differing >= 0);
    const next = differing < 0 ? this.terms.length : differing;
    const shared = Math.min(this.terms[next]?.start ?? length, terms[next]?.start ?? length);
    if (shared === length) return;
    this.host.reachable('schemaless: a former leader discarded uncommitted records');
    const committed = this.#committed;
    this.host.always(shared >= committed, 'committed records are never discarded', () => ({ shared, committed }));
    this.truncate(shared);
    this.table = new ShardTable({ host: this.host, layout: this.#layout });
    this.buffered.clear();
    this.terms = [];
    this.entries.forEach((record, at) => this.#apply(record, at + 1));
  }

  #apply(record: LogRecord, end: number): void {
    if (record.type === 'cell' && record.columns !== undefined)
      this.host.sometimes('schemaless: version 1 read a record of version 2', this.host.version === 1);
    this.table.apply(record.type === 'cell' ? { ...record, cell: this.format.decode(record) } : record, end);
    if (record.type === 'lead') {
      const { term, leader } = record;
      this.host.always(term > (this.terms.at(-1)?.term ?? -1), 'the terms of a log increase', () => record);
      this.terms = [...this.terms, { term, leader, start: end - 1 }];
    } else if (record.type === 'buffered') this.buffered.set(record.cell.request, record.cell);
    else if (record.type === 'replayed') for (const request of record.requests) this.buffered.delete(request);
  }
}

/** Version 1 stores the body of a cell as one opaque value, and ignores fields that it does not know. */
export class CellFormatV1 {
  encode(shard: number, cell: Cell): CellRecord {
    return { type: 'cell', shard, cell };
  }

  decode({ cell }: CellRecord): Cell {
    return cell;
  }
}

/**
 * Version 2 stores the driver in a separate column. As the first half of an "expand and contract" migration, it also
 * keeps writing the old body, which version 1 needs on followers and after a rollback. Only a later version may drop
 * the old body.
 */
export class CellFormatV2 extends CellFormatV1 {
  override encode(shard: number, cell: Cell): CellRecord {
    const record = super.encode(shard, cell);
    if (!Array.isArray(cell.body)) return record;
    const [driver, ...details] = cell.body as readonly unknown[];
    return { ...record, columns: { driver, details } };
  }

  /** Decodes both formats, because old records are never rewritten. */
  override decode(record: CellRecord): Cell {
    const { cell, columns } = record;
    return columns === undefined ? super.decode(record) : { ...cell, body: [columns.driver, ...columns.details] };
  }
}
