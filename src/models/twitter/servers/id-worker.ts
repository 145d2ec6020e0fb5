import { Component } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import type { WorkerLease } from './worker-lease.ts';

/** Numbers of bits for the worker and for the sequence within a tick. */
const WORKER_BITS = 10n;
const SEQUENCE_BITS = 12n;

/**
 * Simulation start (the final of the World Cup of 2014) in milliseconds since the epoch of tweet ids, 4 November 2010.
 */
const START_MILLIS = 116_443_025_343;
const MILLI_MICROS = 1_000;
/**
 * The time resolution of ids. A worker's ids within one tick differ only in their sequence number. Snowflake uses one
 * millisecond, but this model has far fewer tweets.
 */
export const TICK_MICROS = 100_000;

interface IdWorkerContext {
  readonly host: Host;
  readonly lease: Pick<WorkerLease, 'number'>;
  /** The last id that this worker issued before a restart. */
  readonly lastId: string | undefined;
}

/**
 * Generates ids that increase with time and need no coordination (Snowflake, 2010). Each id consists of a timestamp, a
 * worker id and a sequence number. If the clock goes back, no ids are issued until it catches up.
 */
export class IdWorker extends Component<IdWorkerContext> {
  #lastTick = this.lastId === undefined ? 0 : tickOf(this.lastId);
  #sequence = 0n;
  #last: { readonly id: bigint; readonly worker: number } | undefined;

  /**
   * Returns a new id. Returns undefined if the clock is behind the last id, or if the server has no worker id lease.
   */
  next(): string | undefined {
    const worker = this.lease.number;
    if (worker === undefined) return undefined;
    const tick = Math.floor(this.host.now() / TICK_MICROS);
    if (this.isBehindLastId(tick)) return undefined;
    this.#sequence = tick === this.#lastTick ? this.#sequence + 1n : 0n;
    this.#lastTick = tick;
    const millis = BigInt(START_MILLIS + (tick * TICK_MICROS) / MILLI_MICROS);
    const id = (((millis << WORKER_BITS) | BigInt(worker)) << SEQUENCE_BITS) | this.#sequence;
    const fits = BigInt(worker) >> WORKER_BITS === 0n && this.#sequence >> SEQUENCE_BITS === 0n;
    const details = (): object => ({ id, tick, worker, sequence: this.#sequence, last: this.#last });
    this.host.always(fits, 'the worker id and the sequence number fit their bits', details);
    this.host.always(this.#last?.worker !== worker || id > this.#last.id, 'the ids of a worker increase', details);
    this.host.always(tickOf(String(id)) === tick + 1, 'the tick of an id can be recovered from it', details);
    this.#last = { id, worker };
    return String(id);
  }

  protected isBehindLastId(tick: number): boolean {
    this.host.sometimes('twitter: the clock is behind the last id', tick < this.#lastTick);
    return tick < this.#lastTick;
  }

  /** Whether this worker has moved past one of its earlier ids, so that it can never generate that id again. */
  hasPassed(id: string): boolean {
    return tickOf(id) <= this.#lastTick + (this.#last === undefined ? 0 : 1);
  }
}

/**
 * Returns the tick after the id's own tick. A restarted worker resumes there, because it may have lost its sequence
 * number.
 */
function tickOf(id: string): number {
  const millis = Number(BigInt(id) >> (WORKER_BITS + SEQUENCE_BITS));
  return ((millis - START_MILLIS) * MILLI_MICROS) / TICK_MICROS + 1;
}
