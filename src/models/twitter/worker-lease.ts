import type { Host, Task } from 'capcheck/simulation';
import type { Claim, ClaimReply, TwitterMessage } from './messages.ts';
import type { Mechanisms } from './variants.ts';

const CLAIM_MICROS = 200_000;
/** Maximum clock drift during a lease. */
const MARGIN_MICROS = 3_000_000;
const HELD = 'worker-number';
const GRANTED = 'granted-numbers';

interface Lease {
  readonly number: number;
  /** On the clock of the server that recorded the lease. */
  readonly until: number;
}

interface Grant extends Lease {
  readonly holder: string;
}

/**
 * A lease on a unique worker id. A majority of all servers grants it for longer than any partition lasts, and it
 * survives restarts, so a server that is cut off keeps issuing ids.
 */
export class WorkerLease {
  readonly #host: Host<TwitterMessage>;
  readonly #servers: readonly string[];
  readonly #micros: number;
  readonly #mechanisms: Mechanisms;
  readonly #grants = new Map<number, Grant>();
  #lease: Lease | undefined;

  constructor(host: Host<TwitterMessage>, servers: readonly string[], micros: number, mechanisms: Mechanisms) {
    this.#micros = micros;
    this.#host = host;
    this.#servers = servers;
    this.#mechanisms = mechanisms;
    const last = host.read<Lease>(HELD).at(-1);
    if (last !== undefined && last.until > host.now()) this.#lease = last;
    for (const grant of host.read<Grant>(GRANTED)) this.#grants.set(grant.number, grant);
  }

  /** The current worker number; undefined without a lease. */
  get number(): number | undefined {
    const isOver = this.#lease !== undefined && this.#lease.until <= this.#host.now();
    this.#host.sometimes('twitter: a worker id lease has expired', isOver);
    return isOver && this.#mechanisms.isLeaseWatched ? undefined : this.#lease?.number;
  }

  /** Acquires one of the lowest free numbers and renews its lease. Never returns. */
  *keep(): Task<void> {
    let choices = this.#servers.length;
    // Choose at random, or servers that start together would keep claiming the same id and each vote for itself.
    let number = this.number ?? this.#host.randomBelow(choices);
    for (;;) {
      const isTaken = yield* this.#claim(number);
      if (this.number !== undefined) yield* this.#host.sleep(this.#micros >> 2);
      else if (isTaken) number = this.#host.randomBelow(++choices);
    }
  }

  /** Whether another server may hold the number. */
  *#claim(number: number): Task<boolean> {
    const until = this.#host.now() + this.#micros;
    const majority = (this.#servers.length >> 1) + 1;
    const message: Claim = { kind: 'claim', number };
    const isGranted = (reply: ClaimReply): boolean => reply.isGranted;
    const answers = yield* this.#host.quorum(this.#servers, message, majority, CLAIM_MICROS, isGranted);
    if (!answers.isReached) return answers.rejected.length > 0;
    const lease: Lease = { number, until };
    this.#host.append(HELD, lease);
    yield* this.#host.sync(HELD);
    this.#lease = lease;
    return false;
  }

  /** Grants a number to a server unless another server may hold it. */
  *grant({ number }: Claim, holder: string): Task<ClaimReply> {
    const held = this.#grants.get(number);
    if (held !== undefined && held.holder !== holder && held.until > this.#host.now()) return { isGranted: false };
    const margin = this.#mechanisms.isLeaseWatched ? MARGIN_MICROS : 0;
    const grant: Grant = { number, holder, until: this.#host.now() + this.#micros + margin };
    this.#grants.set(number, grant);
    this.#host.append(GRANTED, grant);
    yield* this.#host.sync(GRANTED);
    return { isGranted: true };
  }
}
