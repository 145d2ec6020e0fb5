import { Component } from 'capcheck/unstable/parts';
import { Condition, type Task } from 'capcheck/unstable/simulation';
import { REPLAY_MICROS } from './config.ts';
import type { Cell } from './messages.ts';
import type { Term } from './replication.ts';

/**
 * Holds copies of cells that belong to other clusters. Every write is buffered first, so it can be acknowledged safely
 * even while its shard's leader is down. A copy is deleted once every server in the cell's own cluster has the cell.
 */
export class WriteBuffer extends Component<Term> {
  readonly #added = new Condition(this.host, 'a cell in the buffer');

  get size(): number {
    return this.log.buffered.size;
  }

  /** Stores a copy. Returns once it is committed. */
  *add(cell: Cell): Task<true> {
    this.store(cell);
    this.#added.notify();
    yield* this.replication.commit();
    return true;
  }

  protected store(cell: Cell): void {
    this.log.append({ type: 'buffered', cell });
  }

  /** Sends copies to the clusters that they belong to. Never returns. */
  *run(): Task<void> {
    for (;;) {
      while (this.size === 0) yield* this.#added.wait(Infinity);
      yield* this.host.sleep(REPLAY_MICROS);
      const cells = this.log.buffered.values();
      const byCluster = Map.groupBy(cells, ({ row }) => this.map.clusterOf(this.map.layout.shardOf(row)));
      for (const [cluster, due] of byCluster) yield* this.#replay(cluster, due);
    }
  }

  *#replay(cluster: number, cells: readonly Cell[]): Task<void> {
    const reply = yield* this.map.ask(cluster, { kind: 'replay-cells', cells });
    if (reply === undefined) return;
    for (const placement of reply.moved) this.map.learn(placement);
    if (reply.done.length === 0) return;
    this.host.always(
      reply.done.every((request) => cells.some((cell) => cell.request === request)),
      'a leader releases only copies that it was sent',
      () => ({ done: reply.done, cells }),
    );
    this.log.append({ type: 'replayed', requests: reply.done });
    yield* this.log.settle();
  }
}
