import { Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import { WriteBuffer } from './buffer.ts';
import { IndexRelay } from './index-relay.ts';
import type { Cell, Found, Frozen, Moved, Placement, PutReply, ReadCells, ReplayReply } from './messages.ts';
import { ShardMover } from './shard-mover.ts';
import { TriggerFeed } from './triggers.ts';
import type { Term } from './term.ts';

/** The work of a cluster's leader during one term. All its tasks run under `Replication.whileLeading`. */
export class Leader extends Component<Term> {
  readonly buffer: WriteBuffer = new WriteBuffer(this);
  readonly mover: ShardMover = new ShardMover(this);
  readonly index: IndexRelay = new IndexRelay(this);
  readonly feed: TriggerFeed = new TriggerFeed(this);

  start(): void {
    this.replication.spawn('replay the buffer', this.buffer.run());
    this.replication.spawn('index cells', this.index.run());
    this.mover.start();
  }

  /** Writes a cell unless it exists. A repeated request gets the same success again. */
  *put(cell: Cell): Task<PutReply> {
    return this.#refusal(cell.row) ?? (yield* this.putIfAbsent(cell));
  }

  protected *putIfAbsent(cell: Cell): Task<PutReply> {
    const existing = this.log.table.find(cell)?.cell;
    if (existing === undefined) return yield* this.insert(cell);
    yield* this.replication.commit();
    return existing.request === cell.request ? { status: 'stored' } : { status: 'exists', cell: existing };
  }

  protected *insert(cell: Cell): Task<PutReply> {
    yield* this.replication.write(this.log.format.encode(this.map.layout.shardOf(cell.row), cell));
    return { status: 'stored' };
  }

  /**
   * Writes buffered cells that are still missing. If another write to the same cell came first, the buffered cell is
   * silently dropped.
   */
  replay(cells: readonly Cell[]): Task<ReplayReply | undefined> {
    return this.replication.whileLeading(this.#replay(cells));
  }

  *#replay(cells: readonly Cell[]): Task<ReplayReply> {
    const done: string[] = [];
    const moved: Placement[] = [];
    for (const cell of cells) {
      const refusal = this.#refusal(cell.row);
      if (refusal?.status === 'moved') moved.push(refusal.placement);
      if (refusal !== undefined) continue;
      const stored = this.log.table.find(cell);
      if (stored === undefined) {
        this.host.reachable('schemaless: a cell was replayed from a buffer');
        yield* this.put(cell);
      } else if (stored.end <= this.replication.everywhere) {
        this.#verifyCommitted(stored.end);
        done.push(cell.request);
      }
    }
    return { done, moved };
  }

  *read({ row, latestOf }: ReadCells): Task<Found | Moved | Frozen> {
    const refusal = this.#refusal(row);
    if (refusal !== undefined) return refusal;
    const cells = this.log.table.read(row, latestOf);
    yield* this.readBarrier();
    return { status: 'found', cells, source: 'leader' };
  }

  /**
   * Waits until a majority confirms that this server is still the leader, and until the data it has read is committed.
   */
  protected *readBarrier(): Task<void> {
    const { length } = this.log.entries;
    yield* this.replication.confirm();
    yield* this.replication.commit(length);
  }

  #refusal(row: string): Moved | Frozen | undefined {
    const { placement, movesTo } = this.log.table.shardOf(row);
    if (placement.cluster !== this.cluster) return { status: 'moved', placement };
    return movesTo === null ? undefined : { status: 'frozen' };
  }

  #verifyCommitted(end: number): void {
    this.host.always(end <= this.replication.committed, 'a buffered copy outlives an uncommitted cell', () => ({
      end,
      committed: this.replication.committed,
    }));
  }
}
