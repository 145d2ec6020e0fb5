import { CLOCK_START_MICROS, type Host, type Task } from 'capcheck/unstable/simulation';
import type { Claim, ClaimReply, TwitterMessage } from './messages.ts';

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
