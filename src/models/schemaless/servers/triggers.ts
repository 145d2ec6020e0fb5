import { Component, DurableLog } from 'capcheck/unstable/parts';
import type { Program, Task } from 'capcheck/unstable/simulation';
import { POLL_MICROS, POLL_TRY_MICROS, REPLICATION_RETRY_MICROS } from './config.ts';
import type { Context } from './layout.ts';
import type { Cell, Placement, PollCells, PollReply } from './messages.ts';
import type { Term } from './replication.ts';

/** Runs on the leader and answers the trigger runner's polls with committed cells, in insertion order. */
export class TriggerFeed extends Component<Term> {
  *poll({ from }: PollCells): Task<PollReply> {
    let reply = this.#look(from);
    if (reply.cells.length === 0 && reply.moved.length === 0) {
      const { length } = this.log.entries;
      yield* this.replication.until(() => this.replication.committed > length, POLL_MICROS);
      reply = this.#look(from);
    }
    yield* this.replication.commit();
    return reply;
  }

  #look(from: PollCells['from']): PollReply {
    const cells: { shard: number; position: number; cell: Cell }[] = [];
    const moved: Placement[] = [];
    for (const [shard, start] of from) {
      const { placement, cells: added } = this.log.table.shard(shard);
      if (placement.cluster !== this.cluster) moved.push(placement);
      else
        for (let position = start; position < added.length; position++)
          cells.push({ shard, position, cell: added[position] as Cell });
    }
    return { cells, moved };
  }
}

interface Offset {
  readonly shard: number;
  readonly next: number;
}

/** Maximum duration of a trigger. */
const WORK_MICROS = 2_000;
/** The maximum time to connect to the downstream service before running a batch of triggers. */
const CONNECT_MICROS = 100_000;

/**
 * Runs a trigger for every cell, at least once and in the order of each shard. Offsets are saved after the trigger has
 * run, so a crash repeats cells but skips none.
 */
export class TriggerRunner extends Component<Context> implements Program {
  readonly #offsets = new DurableLog<Offset>(this.host, 'offsets');
  /** Position of the next cell, by shard. */
  readonly #next: number[] = Array.from({ length: this.map.layout.shards }, () => 0);

  start(): void {
    for (const { shard, next } of this.#offsets.entries) this.#next[shard] = next;
    this.map.layout.clusters.forEach((_, cluster) => this.host.spawn(`poll cluster ${cluster}`, this.#run(cluster)));
  }

  receive(): void {
    throw new Error('the trigger runner received an unexpected message');
  }

  report(): void {
    this.host.observe('trigger-offsets', { next: [...this.#next] });
  }

  *#run(cluster: number): Task<void> {
    for (;;) {
      const shards = [...this.#next.keys()].filter((shard) => this.map.clusterOf(shard) === cluster);
      const from = shards.map((shard) => [shard, this.#next[shard] ?? 0] as const);
      const reply = yield* this.map.ask(cluster, { kind: 'poll-cells', from }, POLL_TRY_MICROS);
      if (reply === undefined) {
        yield* this.host.sleep(REPLICATION_RETRY_MICROS);
        continue;
      }
      for (const placement of reply.moved) this.map.learn(placement);
      const expected = new Map(from);
      for (const { shard, position } of reply.cells) {
        this.host.always(position === expected.get(shard), 'a poll continues at the requested offset', () => reply);
        expected.set(shard, position + 1);
      }
      if (reply.cells.length > 0) yield* this.process(reply.cells);
    }
  }

  protected *process(cells: PollReply['cells']): Task<void> {
    yield* this.runTriggers(cells);
    yield* this.saveOffsets(cells);
  }

  protected *runTriggers(cells: PollReply['cells']): Task<void> {
    yield* this.host.sleep(this.host.randomBelow(CONNECT_MICROS));
    for (const { shard, position, cell } of cells) {
      yield* this.host.sleep(1 + this.host.randomBelow(WORK_MICROS));
      const { row, column, ref, body } = cell;
      this.host.observe('triggered', { shard, position, row, column, ref, body, restarts: this.host.restarts });
    }
  }

  protected *saveOffsets(cells: PollReply['cells']): Task<void> {
    const ends = new Map(cells.map(({ shard, position }) => [shard, position + 1]));
    for (const [shard, next] of ends) {
      this.#next[shard] = next;
      this.#offsets.append({ shard, next });
    }
    yield* this.#offsets.settle();
    for (const [shard, next] of ends) this.host.observe('offset-saved', { shard, next });
  }
}
