import { Component, LeaderSession, Mutex, type Served } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import { LOCK_IDLE_MICROS, LOCK_RENEWAL_MICROS, STOCK_TIMEOUT_MICROS, STOCK_TRY_MICROS } from './config.ts';
import type { Context } from './context.ts';
import { isSuccessor } from './invariants.ts';
import type {
  ChangeStripes,
  LockMessage,
  LockReply,
  Reservation,
  StoreMessage,
  StoreReply,
  StripeChange,
  StripeContents,
} from './messages.ts';

/** A change to a stripe, without its fencing token. */
export type Draft = Pick<StripeChange, 'free' | 'reservations'>;

/** A stripe whose lock this shop holds, with a copy of its contents. */
export class HeldStripe {
  readonly stripe: number;
  readonly token: number;
  readonly free: Map<string, number>;
  readonly reservations: Map<string, Reservation>;
  usedAt: number;
  #sequence = 0;

  constructor(stripe: number, token: number, contents: StripeContents, now: number) {
    this.stripe = stripe;
    this.token = token;
    this.free = new Map(contents.free);
    this.reservations = new Map(contents.reservations.map((row) => [row.reservation, row]));
    this.usedAt = now;
  }

  /** Adds the fencing token and the next sequence number to a change, as the store requires. */
  sign(draft: Draft): StripeChange {
    return { stripe: this.stripe, token: this.token, sequence: this.#sequence + 1, ...draft };
  }

  /** Applies a change to this copy after the store has made it. `at` is the creation time of new reservations. */
  made({ free, reservations }: Draft, at: number): void {
    this.#sequence++;
    for (const [counter, units] of free) this.free.set(counter, units);
    for (const row of reservations) this.reservations.set(row.reservation, { ...row, madeAt: row.madeAt ?? at });
  }
}

/** The time window in which a change is allowed, by the store's clock. */
export type TimeWindow = Pick<ChangeStripes, 'before' | 'after'>;

export const ANY_TIME: TimeWindow = { before: null, after: null };
export const NO_CHANGE: Draft = { free: [], reservations: [] };

/**
 * Manages the stripe locks that a shop holds. A shop can be paused at any moment, so it can't reliably tell that it has
 * lost a lock. The store therefore rejects changes that carry an outdated fencing token.
 * While the lock service is unreachable, the shop starts no changes, so it can tell customers that their orders
 * definitely failed.
 */
export class Stripes extends Component<Context> {
  readonly #locks = new LeaderSession<LockMessage>(this.host, this.stores);
  readonly #store = new LeaderSession<StoreMessage>(this.host, this.stores);
  readonly #held = new Map<number, HeldStripe>();
  readonly #mutexes = Array.from({ length: this.catalogue.stripes }, (_, i) => new Mutex(this.host, `stripe ${i}`));
  /** Last known contents of each stripe. */
  protected readonly known: Map<number, HeldStripe> = new Map();
  #isRenewing = false;
  /** Whether the lock service left the last request unanswered. */
  #isInDoubt = false;
  /** The same for the store. */
  #isStoreSilent = false;

  /** Locks stripes against other tasks of this shop. */
  *lock(stripes: readonly number[]): Task<void> {
    for (const stripe of inOrder(stripes)) yield* this.#mutexes[stripe]!.lock();
  }

  unlock(stripes: readonly number[]): void {
    for (const stripe of inOrder(stripes)) this.#mutexes[stripe]?.unlock();
  }

  /** Acquires a stripe's lock. Returns the stripe, or the lock's current holder, or undefined if neither is known. */
  *hold(stripe: number): Task<HeldStripe | { readonly holder: string } | undefined> {
    const known = this.#held.get(stripe);
    this.host.always(known === undefined || this.#isRenewing, 'held locks are being renewed', () => ({ stripe }));
    if (known !== undefined && !this.#isInDoubt) return known;
    if (known !== undefined) return yield* this.#holdOn(known);
    return yield* this.#acquire(stripe);
  }

  /** Confirms a lock with the lock service before it is used again. */
  *#holdOn(known: HeldStripe): Task<HeldStripe | { readonly holder: string } | undefined> {
    const { stripe, token } = known;
    const reply = yield* this.#ask({ kind: 'renew-locks', locks: [[stripe, token]] });
    this.host.sometimes('inventory: a shop in doubt does nothing', reply === undefined);
    if (reply?.status !== 'renewed') return undefined;
    if (reply.stripes.includes(stripe)) return known;
    this.#forget(known);
    return yield* this.#acquire(stripe);
  }

  *#acquire(stripe: number): Task<HeldStripe | { readonly holder: string } | undefined> {
    // A shop that reaches only the lock service would keep taking the lock away from those that can use it.
    if (this.#isStoreSilent) yield* this.askStore({ kind: 'read-item', item: this.catalogue.items[0]! });
    if (this.#isStoreSilent) return undefined;

    // Acquire the lock. Each grant comes with a higher fencing token.
    const lock = yield* this.#ask({ kind: 'acquire-lock', stripe });
    if (lock?.status === 'held') return { holder: lock.holder };
    if (lock?.status !== 'granted') return undefined;
    const { token } = lock;

    // Fence and read in one step, so that no earlier holder can change what was read.
    const opened = yield* this.askStore({ kind: 'open-stripe', stripe, token });
    // Another shop may be able to reach the store.
    if (opened === undefined) yield* this.#ask({ kind: 'release-lock', stripe, token });
    if (opened?.status !== 'opened') return undefined;
    const held = new HeldStripe(stripe, token, opened.contents, this.host.now());
    this.#verifyOpened(held);
    this.#held.set(stripe, held);
    this.known.set(stripe, held);
    this.#keepRenewing();
    return held;
  }

  /**
   * Changes stripes atomically. If the outcome is unknown, the shop discards its copies and must acquire the stripes
   * again.
   */
  *change(drafts: readonly (readonly [HeldStripe, Draft])[], window: TimeWindow): Task<Served<StoreReply> | undefined> {
    for (const [{ stripe }] of drafts)
      this.host.always(this.#mutexes[stripe]?.isLocked === true, 'one task at a time changes a stripe', () => ({
        stripe,
      }));
    const changes = drafts.map(([held, draft]) => held.sign(draft));
    const reply = yield* this.askStore({ kind: 'change-stripes', changes, ...window });
    for (const [held, draft] of drafts) {
      held.usedAt = this.host.now();
      if (reply?.status === 'changed') held.made(draft, reply.at);
      else if (reply?.status !== 'too-early' && reply?.status !== 'too-late') this.#forget(held);
    }
    const isUnknown = reply === undefined || reply.status === 'unknown';
    this.host.sometimes('inventory: a change carried a stale token', reply?.status === 'fenced');
    this.host.sometimes('inventory: a change has an unknown outcome', isUnknown);
    return reply;
  }

  /** Releases a stripe's lock, once no other task uses it. Returns false, and keeps it, if that is after `deadline`. */
  *release(stripe: number, deadline: number = Infinity): Task<boolean> {
    yield* this.lock([stripe]);
    const isInTime = this.host.now() <= deadline;
    const held = isInTime ? this.#held.get(stripe) : undefined;
    if (held !== undefined) {
      this.#held.delete(stripe);
      yield* this.#ask({ kind: 'release-lock', stripe, token: held.token });
    }
    this.unlock([stripe]);
    return isInTime;
  }

  *askStore(message: StoreMessage): Task<Served<StoreReply> | undefined> {
    const reply = yield* this.#store.ask(message, STOCK_TRY_MICROS, STOCK_TIMEOUT_MICROS);
    this.#isStoreSilent = reply === undefined;
    return reply;
  }

  /** Sends a request to the lock service. Uses a shorter timeout if the previous request went unanswered. */
  *#ask(message: LockMessage): Task<Served<LockReply> | undefined> {
    const timeoutMicros = this.#isInDoubt ? STOCK_TRY_MICROS : STOCK_TIMEOUT_MICROS;
    const reply = yield* this.#locks.ask(message, STOCK_TRY_MICROS, timeoutMicros);
    this.#isInDoubt = reply === undefined;
    return reply;
  }

  #forget(held: HeldStripe): void {
    if (this.#held.get(held.stripe) === held) this.#held.delete(held.stripe);
  }

  #keepRenewing(): void {
    if (this.#isRenewing) return;
    this.#isRenewing = true;
    this.host.spawn('renew locks', this.#renew());
  }

  /** Renews the locks in use, and releases idle ones. */
  *#renew(): Task<void> {
    while (this.#held.size > 0) {
      yield* this.host.sleep(LOCK_RENEWAL_MICROS);
      const idle = [...this.#held.values()].filter(({ usedAt }) => this.host.now() - usedAt > LOCK_IDLE_MICROS);
      for (const { stripe } of idle) yield* this.release(stripe);
      const renewing = [...this.#held.values()];
      if (renewing.length === 0) continue;
      const locks = renewing.map(({ stripe, token }) => [stripe, token] as const);
      const reply = yield* this.#ask({ kind: 'renew-locks', locks });
      if (reply?.status !== 'renewed') continue;
      for (const held of renewing) if (!reply.stripes.includes(held.stripe)) this.#forget(held);
    }
    this.host.always(this.#isRenewing, 'one task at a time renews the locks');
    this.#isRenewing = false;
  }

  #verifyOpened(held: HeldStripe): void {
    const { stripe, token } = held;
    const earlier = this.known.get(stripe);
    this.host.always(token > (earlier?.token ?? 0), 'a stripe is opened under a new token', () => ({
      token,
      earlierToken: earlier?.token,
    }));
    for (const row of earlier?.reservations.values() ?? [])
      this.host.always(
        isSuccessor(row, held.reservations.get(row.reservation)),
        'the store keeps acknowledged changes',
        () => ({ row }),
      );
  }
}

function inOrder(stripes: readonly number[]): readonly number[] {
  return [...new Set(stripes)].toSorted((a, b) => a - b);
}
