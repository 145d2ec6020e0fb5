import { backOffMicros } from 'capcheck/parts';
import type { Host, Task } from 'capcheck/simulation';
import type { ClusterLog } from './cluster-log.ts';
import { FIRST_BACK_OFF_MICROS, MAX_BACK_OFF_MICROS } from './config.ts';
import type { ShardMap } from './layout.ts';
import type { Moved, MoveShard, Placement, TakeShard } from './messages.ts';

/**
 * Moves shards between clusters during writes. The shard is frozen, so that writes wait in buffers, then copied, and
 * released once the copy is durable. Each step is logged before the next one, so a restarted leader continues where it
 * stopped.
 */
export class ShardMover {
  readonly #host: Host;
  readonly #map: ShardMap;
  readonly #cluster: number;
  readonly #log: ClusterLog;

  constructor(host: Host, map: ShardMap, cluster: number, log: ClusterLog) {
    this.#host = host;
    this.#map = map;
    this.#cluster = cluster;
    this.#log = log;
  }

  /** Continues the moves that a crash interrupted. */
  start(): void {
    for (const { placement, movesTo } of this.#log.table.shardsOf(this.#cluster))
      if (movesTo !== null) this.#host.spawn('move a shard', this.#give(placement, movesTo));
  }

  /** Executes an order to move a shard. Returns once the move is certain to happen. Idempotent. */
  *order({ shard, to }: MoveShard): Task<Moved | { readonly status: 'moving' }> {
    const { placement, movesTo } = this.#log.table.shard(shard);
    const isHere = placement.cluster === this.#cluster;
    if (!isHere) return { status: 'moved', placement };
    if (to !== this.#cluster && movesTo === null) {
      yield* this.#log.write({ type: 'freeze', shard, to });
      this.#host.spawn('move a shard', this.#give(placement, to));
    } else yield* this.#log.secure();
    return { status: 'moving' };
  }

  /** Takes over a shard. Repeated requests for earlier moves have no effect. */
  *take({ placement, cells }: TakeShard): Task<true> {
    const known = this.#log.table.shard(placement.shard).placement;
    if (placement.epoch > known.epoch) this.#log.append({ type: 'take', placement, cells });
    yield* this.#log.secure();
    return true;
  }

  *#give({ shard, epoch }: Placement, to: number): Task<void> {
    // After a restart, the freeze may only be in the page cache. If it were lost now, both clusters would own the shard.
    yield* this.#log.secure();
    const placement: Placement = { shard, cluster: to, epoch: epoch + 1 };
    const { cells, entries } = this.#log.table.shard(shard);
    const message: TakeShard = { kind: 'take-shard', placement, cells: [...cells, ...entries] };
    for (let i = 0; (yield* this.#map.ask(to, message)) !== true; i++)
      yield* this.#host.sleep(backOffMicros(this.#host, i, FIRST_BACK_OFF_MICROS, MAX_BACK_OFF_MICROS));
    yield* this.#log.write({ type: 'give', placement });
    this.#host.reachable('schemaless: a shard moved');
  }
}
