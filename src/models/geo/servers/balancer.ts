import { Component } from 'capcheck/unstable/parts';
import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';
import type { GeoMessage, Handover } from './messages.ts';
import { type Region, SERVER_MICROS } from './router.ts';
import { driversIn, type Shard } from './shard.ts';

/** A quarter is hot if it has at least this many drivers. Each simulated driver represents many real drivers. */
export const HOT_DRIVERS = 2;
/** Minimum interval between two handovers that a server begins. */
const PACE_MICROS = 200_000;

/** Splits hot quarters off their districts by handing them to other servers, and merges them back when they cool down. */
export class Balancer extends Component<{ host: Host<GeoMessage>; region: Region; shard: Shard }> {
  readonly #changed = new Condition(this.host, 'a change of the shard');

  /** Number of handovers that are due or unacknowledged. */
  get pending(): number {
    return this.#dueMoves().length + this.shard.inTransit().length;
  }

  /** Must be called after the shard has changed. */
  wake(): void {
    this.#changed.notify();
  }

  /** Resumes the handovers that a crash interrupted, and begins new ones. Never returns. */
  *run(): Task<void> {
    for (const handover of this.shard.inTransit()) {
      this.host.reachable('geo: a handover was resumed after a restart');
      this.host.spawn('handover', this.#transfer(handover));
    }
    for (;;) {
      while (this.#dueMoves().length === 0) yield* this.#changed.wait(Infinity);
      yield* this.host.sleep(PACE_MICROS);
      const moves = this.#dueMoves();
      if (moves.length > 0) yield* this.#move(...moves[this.host.randomBelow(moves.length)]!);
    }
  }

  *#move(quarter: string, to: string): Task<void> {
    // Ping the receiver first. A handover cannot be revoked, and no server serves the quarter while it is in transit.
    if ((yield* this.host.call(to, { kind: 'ping' }, SERVER_MICROS)) === undefined) return;
    const isMerge = to === this.region.districtServerOf(quarter);
    this.host.reachable(`geo: a district was ${isMerge ? 'merged' : 'split'}`);
    this.host.spawn('handover', this.#transfer(this.shard.release(quarter, to)));
  }

  *#transfer(handover: Handover): Task<void> {
    // Sync the release before sending it. If a power loss undid the release, the quarter would have two owners.
    const message = yield* this.shard.onceDurable(handover);
    this.host.always(
      this.shard.isOwnershipDurable(message.quarter, message.epoch),
      'a release is durable before it is sent',
      () => ({ quarter: message.quarter, epoch: message.epoch }),
    );
    while ((yield* this.host.call(message.owner, message, SERVER_MICROS)) === undefined)
      this.host.reachable('geo: a handover was repeated');
    this.shard.drop(message);
  }

  /**
   * Lists the possible handovers, as pairs of a quarter that this server should give up and a server that could take
   * it.
   */
  #dueMoves(): readonly (readonly [quarter: string, to: string])[] {
    const { name } = this.host;
    return [...this.shard.quarters].flatMap(([quarter, state]) => {
      if (state.owner !== name) return [];
      const isHot = driversIn(state).length >= HOT_DRIVERS;
      const districtServer = this.region.districtServerOf(quarter);
      if (districtServer !== name) return isHot ? [] : [[quarter, districtServer] as const];
      return isHot ? this.region.servers.filter((to) => to !== name).map((to) => [quarter, to] as const) : [];
    });
  }
}
