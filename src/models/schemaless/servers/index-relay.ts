import { backOffMicros, Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import type { CellFormatV1 } from './cluster-log.ts';
import { FIRST_BACK_OFF_MICROS, INDEX_BATCH_CELLS, MAX_BACK_OFF_MICROS } from './config.ts';
import type { Cell, LogRecord } from './messages.ts';
import type { Term } from './replication.ts';
import { entryOf } from './shard-table.ts';

/**
 * Builds a secondary index by following the log. An index entry and its cell live on different shards, so they cannot
 * share a transaction. The relay writes each entry after its cell commits. It may write an entry again after a crash or
 * a move, which is harmless.
 */
export class IndexRelay extends Component<Term> {
  /** Number of log records that are not indexed yet. */
  get backlog(): number {
    return Math.max(0, this.log.entries.length - this.log.indexed);
  }

  *run(): Task<void> {
    const { log } = this;
    this.host.always(log.indexed <= log.entries.length, 'a leader has every record that was indexed', () => ({
      indexed: log.indexed,
      entriesLength: log.entries.length,
    }));
    for (;;) {
      yield* this.replication.until(() => log.indexed < this.replication.committed);
      const { committed } = this.replication;
      if (committed > log.entries.length)
        return this.host.always(false, 'a leader has every committed record', () => ({ committed }));
      const cells = log.entries.slice(log.indexed, committed).flatMap((record) => cellsOf(record, log.format));
      while (cells.length > 0) yield* this.#enterAll(cells.splice(0, INDEX_BATCH_CELLS));
      log.markIndexed(committed);
    }
  }

  /** Writes index entries in parallel. Writing them one at a time could not keep up with a few dozen clients. */
  *#enterAll(cells: readonly Cell[]): Task<void> {
    const writes = cells.map((cell) => this.host.spawn('index', this.replication.whileLeading(this.#enter(cell))));
    for (const write of writes) yield* this.host.wait(write, Infinity, 'an index entry to be stored');
  }

  *#enter(cell: Cell): Task<void> {
    const { log, committed } = this.replication;
    this.host.always(log.indexed < committed, 'only committed cells are indexed', () => cell);
    const entry = entryOf(cell);
    if (entry !== undefined) yield* this.putUntilStored(entry);
  }

  protected *putUntilStored(entry: Cell): Task<void> {
    for (let i = 0; !(yield* this.put(entry)); i++)
      yield* this.host.sleep(backOffMicros(this.host, i, FIRST_BACK_OFF_MICROS, MAX_BACK_OFF_MICROS));
  }

  protected *put(entry: Cell): Task<boolean> {
    const { map } = this;
    const reply = yield* map.askShard(map.layout.shardOf(entry.row), { kind: 'put-cell', cell: entry });
    this.host.always(reply?.status !== 'exists', 'an index entry belongs to one write', () => entry);
    return reply?.status === 'stored' || reply?.status === 'exists';
  }
}

function cellsOf(record: LogRecord, format: CellFormatV1): readonly Cell[] {
  if (record.type === 'cell') return [format.decode(record)];
  return record.type === 'take' ? record.cells : [];
}
