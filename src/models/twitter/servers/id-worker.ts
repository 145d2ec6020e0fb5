import { Component } from 'capcheck/unstable/parts';
import { CLOCK_START_MICROS, type Host, type Task } from 'capcheck/unstable/simulation';
import type { Claim, ClaimReply, TwitterMessage } from './messages.ts';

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

const CLAIM_MICROS = 200_000;
/** Maximum clock drift during a lease. */
const MARGIN_MICROS = 3_000_000;
const HELD = 'worker-number';
const GRANTED = 'granted-numbers';

interface Lease {
  readonly number: number;
  /** When the lease expires, by the clock of the server that recorded it. */
  readonly until: number;
}

interface HeldLease extends Lease {
  readonly grants: Claim['renews'];
}

interface Grant extends Lease {
  readonly holder: string;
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

/**
 * A lease on a unique worker id, granted by a majority of the servers. The lease survives restarts and outlasts most
 * partitions, so an isolated server can keep issuing ids. Every server is deployed with an initial lease, so it never
 * has to wait for its first grant.
 */
export class WorkerLease {
  readonly #host: Host<TwitterMessage>;
  readonly #servers: readonly string[];
  protected readonly micros: number;
  readonly #grants = new Map<number, Grant>();
  protected lease: HeldLease | undefined;

  constructor(host: Host<TwitterMessage>, servers: readonly string[], micros: number) {
    this.micros = micros;
    this.#host = host;
    this.#servers = servers;
    const first = { number: servers.indexOf(host.name), until: CLOCK_START_MICROS + micros, grants: {} };
    const last = host.read<HeldLease>(HELD).at(-1) ?? first;
    if (last.until > host.now()) this.lease = last;
    const until = this.endOfGrant(CLOCK_START_MICROS);
    for (const [number, holder] of servers.entries()) this.#grants.set(number, { number, holder, until });
    for (const grant of host.read<Grant>(GRANTED)) this.#grants.set(grant.number, grant);
  }

  /** The current worker number; undefined without a lease. */
  get number(): number | undefined {
    const isOver = this.lease !== undefined && this.lease.until <= this.#host.now();
    this.#host.sometimes('twitter: a worker id lease has expired', isOver);
    return isOver ? undefined : this.lease?.number;
  }

  /** Acquires one of the lowest free numbers and renews its lease. Never returns. */
  *keep(): Task<void> {
    let choices = this.#servers.length;
    // Choose at random, or servers that start together would keep claiming the same id and each vote for itself.
    let number = this.number ?? this.#host.randomBelow(choices);
    for (;;) {
      const before = this.lease;
      const isTaken = yield* this.#claim(number);
      // Retry a failed renewal soon. Otherwise, a few brief faults could make the lease expire.
      if (this.number !== undefined) yield* this.#host.sleep(this.lease === before ? CLAIM_MICROS : this.micros >> 2);
      else if (isTaken) number = this.#host.randomBelow(++choices);
    }
  }

  /** Tries to acquire or renew a worker id. Returns true if the id appears to be taken by another server. */
  *#claim(number: number): Task<boolean> {
    const until = this.#host.now() + this.micros;
    const majority = (this.#servers.length >> 1) + 1;
    const renews = this.lease?.number === number ? this.lease.grants : {};
    const message: Claim = { kind: 'claim', number, renews };
    const isGranted = (reply: ClaimReply): boolean => reply.isGranted;
    const answers = yield* this.#host.quorum(this.#servers, message, majority, CLAIM_MICROS, isGranted);
    const isHeld = this.lease !== undefined && this.lease.until > this.#host.now();
    const isRevoked = isHeld && answers.rejected.some(({ from }) => from in renews);
    this.#host.always(!isRevoked, 'a server renews a lease that it has granted', () => message);
    if (!answers.isReached) return answers.rejected.length > 0;
    const grants = Object.fromEntries(answers.accepted.map(({ from, reply }) => [from, reply.until]));
    const ends = Object.values(grants);
    this.#host.always(2 * ends.length > this.#servers.length, 'a majority grants a lease', () => grants);
    this.#host.always(Math.min(...ends) >= until, 'a lease ends before its grants', () => ({ until, grants }));
    const lease: HeldLease = { number, until, grants };
    this.#host.append(HELD, lease);
    yield* this.#host.sync(HELD);
    this.lease = lease;
    return false;
  }

  /** Grants a number to a server unless another server may hold it. */
  *grant({ number, renews }: Claim, holder: string): Task<ClaimReply> {
    const held = this.#grants.get(number);
    const granted = held?.until ?? 0;
    const isRemembered = granted >= (renews[this.#host.name] ?? 0);
    this.#host.always(isRemembered, 'a server remembers its grants', () => ({ number, holder, granted, renews }));
    if (held?.holder !== holder && granted > this.#host.now()) return { isGranted: false, until: granted };
    // After the clock has moved backwards, a renewal must not shorten the grant.
    const grant: Grant = { number, holder, until: Math.max(granted, this.endOfGrant(this.#host.now())) };
    this.#grants.set(number, grant);
    this.#host.append(GRANTED, grant);
    yield* this.#host.sync(GRANTED);
    return { isGranted: true, until: grant.until };
  }

  protected endOfGrant(from: number): number {
    return from + this.micros + MARGIN_MICROS;
  }
}
