import { Component, type LogOwner, type ReplicatedLog } from 'capcheck/unstable/parts';
import type { Request, Task } from 'capcheck/unstable/simulation';
import { notLeading, openLog, type StoreContext } from './context.ts';
import type { LockMessage, LockReply, RenewLocks } from './messages.ts';

export const LOCK_LOG = 'locks';

/** A record of the lock log. The slot number of a grant is its fencing token, so tokens are ascending. */
type LockCommand =
  | { readonly type: 'grant'; readonly stripe: number; readonly holder: string }
  | { readonly type: 'release'; readonly stripe: number; readonly token: number };

interface Lock {
  readonly holder: string;
  readonly token: number;
}

/**
 * A replica of the lock service, which tracks each stripe's lock holder and fencing token. A lock is a lease that
 * expires by the leader's clock (Burrows, "The Chubby lock service", OSDI 2006, section 2.8). A new leader starts by
 * extending every lease.
 */
export class LockReplica extends Component<StoreContext> implements LogOwner {
  readonly log: ReplicatedLog = openLog(this, LOCK_LOG, this);
  readonly #locks = new Map<number, Lock>();
  readonly #until = new Map<number, number>();
  /** Maps each stripe to the shop whose lock request is currently being committed. */
  readonly #undecided = new Map<number, string>();
  #isServing = false;

  receive(request: Request<LockMessage>): void {
    if (!this.#isServing) return request.reply(notLeading(this.log));
    const { kind, message } = request;
    if (kind === 'renew-locks') return request.reply(this.#renew(message));
    this.host.serve(request, this.#change(message, request.from));
  }

  apply(slot: number, command: unknown): void {
    const change = command as LockCommand | null;
    if (change?.type === 'grant') {
      this.host.always(slot > (this.#locks.get(change.stripe)?.token ?? 0), 'fencing tokens ascend', () => ({
        slot,
        stripe: change.stripe,
      }));
      this.#locks.set(change.stripe, { holder: change.holder, token: slot });
      this.#extend(change.stripe);
    } else if (change?.type === 'release' && this.#locks.get(change.stripe)?.token === change.token)
      this.#locks.delete(change.stripe);
  }

  elected(): void {
    this.#isServing = true;
    this.host.sometimes('inventory: lock leader changed', this.log.chosenUpTo > 1);
    for (const stripe of this.#locks.keys()) this.#extend(stripe);
  }

  deposed(): void {
    this.#isServing = false;
  }

  *#change(message: Exclude<LockMessage, RenewLocks>, from: string): Task<LockReply> {
    const { stripe } = message;
    if (message.kind === 'release-lock') {
      const isDone = yield* this.log.propose({ type: 'release', stripe, token: message.token } satisfies LockCommand);
      this.host.always(!isDone || this.#locks.get(stripe)?.token !== message.token, 'a released lock is free', () => ({
        stripe,
        token: message.token,
      }));
      return { status: isDone ? 'released' : 'unknown' };
    }
    const next = this.#undecided.get(stripe);
    if (next !== undefined) return { status: 'held', holder: next };
    const lock = this.#locks.get(stripe);
    const isBound = lock !== undefined && lock.holder !== from && this.host.now() < (this.#until.get(stripe) ?? 0);
    if (isBound) return { status: 'held', holder: lock.holder };
    this.host.sometimes('inventory: a lock expired while it was held', lock !== undefined && lock.holder !== from);
    this.host.always(lock === undefined || this.#until.has(stripe), 'the leader knows the lease of every lock', () => ({
      lock,
      stripe,
    }));
    this.#undecided.set(stripe, from);
    const isGranted = yield* this.log.propose({ type: 'grant', stripe, holder: from } satisfies LockCommand);
    this.#undecided.delete(stripe);
    const granted = this.#locks.get(stripe);
    if (!isGranted || granted === undefined) return { status: 'unknown' };
    return granted.holder === from
      ? { status: 'granted', token: granted.token }
      : { status: 'held', holder: granted.holder };
  }

  #renew({ locks }: RenewLocks): LockReply {
    const kept = locks.filter(([stripe, token]) => this.#locks.get(stripe)?.token === token);
    for (const [stripe] of kept) this.#extend(stripe);
    return { status: 'renewed', stripes: kept.map(([stripe]) => stripe) };
  }

  #extend(stripe: number): void {
    this.#until.set(stripe, this.host.now() + this.lockLeaseMicros);
  }
}
