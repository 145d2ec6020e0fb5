import type { Host, Task } from 'capcheck/unstable/simulation';

/**
 * A value that the voters store for the lease holder. The current value is the newest one found in a majority of
 * voters.
 */
export interface LeaseValue {
  readonly token: number;
  /** Increases with each value that the holder stores under this token. */
  readonly version: number;
  readonly value: unknown;
}

export interface InquiryReply {
  readonly isFree: boolean;
  /** Remaining time of the lease that the voter has granted. */
  readonly boundMicros: number;
  readonly promised: number;
}

export type GrantReply =
  { readonly isOk: true; readonly kept: LeaseValue | undefined } | { readonly isOk: false; readonly promised: number };

/**
 * A voter's reply. `promised` is the requested token on success, and otherwise the highest token that the voter has
 * promised.
 */
export interface VoterReply {
  readonly isOk: boolean;
  readonly promised: number;
}

const FILE = 'lease';

/** A record on a voter's disk. */
type VoterRecord =
  { readonly type: 'lease-promise'; readonly token: number } | ({ readonly type: 'lease-kept' } & LeaseValue);

/**
 * One of the voters that grant the lease by majority. Like a Paxos acceptor, a voter promises tokens in ascending order
 * and stores the latest value. It never grants a lease while an earlier lease may still be valid (Gray and Cheriton,
 * "Leases", SOSP 1989).
 */
export class LeaseVoter {
  /** The highest promised token. Messages with a lower one are refused. */
  promised = 0;
  holder: string | undefined = undefined;
  /** The highest promised token that is known to be on disk, and so survives a power loss. */
  #synced = 0;
  #kept: LeaseValue | undefined = undefined;
  #bindsUntil: number;
  readonly #host: Host;
  readonly #lengthMicros: number;
  readonly #marginMicros: number;

  /**
   * @param lengthMicros duration of a lease; a restarted voter waits this long, because it does not remember its
   * grants
   * @param marginMicros maximum clock difference that can arise during a lease
   */
  constructor(host: Host, lengthMicros: number, marginMicros: number) {
    this.#host = host;
    this.#lengthMicros = lengthMicros;
    this.#marginMicros = marginMicros;
    this.#bindsUntil = host.restarts > 0 ? host.now() + lengthMicros + marginMicros : 0;
    for (const record of host.read<VoterRecord>(FILE)) {
      if (record.type === 'lease-promise') this.promised = Math.max(this.promised, record.token);
      else this.#remember(record);
    }
  }

  /** End of the granted lease, by this server's clock. */
  get bindsUntil(): number {
    return this.#bindsUntil;
  }

  isFreeFor(candidate: string): boolean {
    const isFree = this.holder === candidate || this.#host.now() >= this.#bindsUntil;
    this.#host.sometimes('lease: a restarted voter withholds its vote', !isFree && this.holder === undefined);
    return isFree;
  }

  inquire(candidate: string): InquiryReply {
    const boundMicros = Math.max(0, this.#bindsUntil - this.#host.now());
    return { isFree: this.isFreeFor(candidate), boundMicros, promised: this.promised };
  }

  *grant(token: number, candidate: string): Task<GrantReply> {
    if (token <= this.promised || !this.isFreeFor(candidate)) return { isOk: false, promised: this.promised };
    this.holder = candidate;
    this.#bind();
    yield* this.promise(token);
    this.#bind();
    this.#verify(token);
    return { isOk: true, kept: this.#kept };
  }

  /**
   * Promises to reject all lower tokens, and waits until the promise is on disk. The wait is needed even if a
   * concurrent request has just made the same promise.
   */
  *promise(token: number): Task<void> {
    if (token <= this.#synced) return;
    this.promised = Math.max(this.promised, token);
    this.#append({ type: 'lease-promise', token });
    yield* this.#host.sync(FILE);
    this.#synced = Math.max(this.#synced, token);
  }

  /** Renews the lease. A voter that missed the original grant treats the renewal as a grant, if it is free to vote. */
  *renew(token: number, candidate: string): Task<VoterReply> {
    const isLate = token > this.promised && this.isFreeFor(candidate);
    if (token !== this.promised && !isLate) return { isOk: false, promised: this.promised };
    this.holder = candidate;
    this.#bind();
    yield* this.promise(token);
    this.#verify(token);
    return { isOk: true, promised: token };
  }

  *store(kept: LeaseValue): Task<VoterReply> {
    this.#host.sometimes('lease: a fenced holder stores a value', kept.token < this.promised);
    if (kept.token < this.promised) return { isOk: false, promised: this.promised };
    this.#host.always(kept.token >= this.#synced, 'a voter stores no value of a fenced holder', () => kept);
    this.promised = kept.token;
    this.#append({ type: 'lease-kept', ...kept });
    this.#remember(kept);
    yield* this.#host.sync(FILE);
    return { isOk: true, promised: kept.token };
  }

  #append(record: VoterRecord): void {
    this.#host.assertNextWriteDurable();
    this.#host.append(FILE, record);
  }

  #verify(token: number): void {
    this.#host.always(
      token <= this.#synced && this.#synced <= this.promised,
      'a vote is durable before it is sent',
      () => ({ token, synced: this.#synced, promised: this.promised }),
    );
  }

  #bind(): void {
    this.#bindsUntil = Math.max(this.#bindsUntil, this.#host.now() + this.#lengthMicros + this.#marginMicros);
  }

  #remember({ token, version, value }: LeaseValue): void {
    this.promised = Math.max(this.promised, token);
    this.#host.sometimes(
      'lease: values arrive out of order',
      token === this.#kept?.token && version < this.#kept.version,
    );
    if (isNewer({ token, version }, this.#kept)) this.#kept = { token, version, value };
  }
}

/** Whether the first value is newer than the second. Compares tokens first, then versions. */
export function isNewer(
  { token, version }: Pick<LeaseValue, 'token' | 'version'>,
  than: LeaseValue | undefined,
): boolean {
  return than === undefined || token > than.token || (token === than.token && version > than.version);
}
