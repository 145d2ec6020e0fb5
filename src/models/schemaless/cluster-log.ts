import { DurableLog } from 'capcheck/parts';
import type { Host, Task } from 'capcheck/simulation';
import type { Layout } from './layout.ts';
import type { Cell, LogRecord } from './messages.ts';
import { ShardTable } from './shard-table.ts';

/**
 * A server's copy of its cluster's log, and the resulting state: the leader, the shards, and copies of other clusters'
 * cells.
 */
export class ClusterLog extends DurableLog<LogRecord> {
  readonly table: ShardTable;
  /** Copies of other clusters' cells by request. */
  readonly buffered: Map<string, Cell> = new Map();
  term = 0;
  leader: string;
  /** Present while this server leads. */
  replication: { readonly secured: number } | undefined;

  /** @param leader the cluster's first leader */
  constructor(host: Host, layout: Layout, leader: string) {
    super(host, 'cells');
    this.table = new ShardTable(layout);
    this.leader = leader;
    this.entries.forEach((record, at) => this.#apply(record, at + 1));
  }

  override append(record: LogRecord): void {
    super.append(record);
    this.#apply(record, this.entries.length);
  }

  /** Appends a record. Returns once it survives the loss of this server's disk. */
  *write(record: LogRecord): Task<void> {
    this.append(record);
    yield* this.secure();
  }

  /** Length of the log that would survive the loss of this server's disk. */
  get secured(): number {
    return this.replication?.secured ?? 0;
  }

  /**
   * Returns once all records appended so far would survive the loss of this server's disk. Only then may they be
   * visible to others.
   */
  *secure(): Task<void> {
    const { length } = this.entries;
    yield* this.settle();
    while (this.secured < length) yield* this.progress.waitFor(() => this.secured >= length, Infinity);
  }

  #apply(record: LogRecord, end: number): void {
    this.table.apply(record, end);
    if (record.type === 'lead') {
      this.term = record.term;
      this.leader = record.leader;
    } else if (record.type === 'buffered') this.buffered.set(record.cell.request, record.cell);
    else if (record.type === 'replayed') for (const request of record.requests) this.buffered.delete(request);
  }
}
