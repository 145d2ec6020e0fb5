import { canonicalText } from 'capcheck/unstable/checkers';
import { Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import { CLOCK_MARGIN_MICROS, type Config, TOKEN_MICROS } from './config.ts';
import type { ChargeEvent, PaymentAnswer, PaymentOrder, Statement, VoidOrder } from './messages.ts';
import { openingEvent, type Payment, Payments } from './payments.ts';
import type { Transaction } from './transactions.ts';

/**
 * The database row for an idempotency key. It records the payment, which attempt holds the lock and until when, and the
 * last recovery point.
 */
export interface KeyRow extends Payment {
  readonly key: string;
  /** The request that used the key first. */
  readonly request: string;
  readonly attempt: string;
  readonly lockedUntil: number;
  /** The card network's idempotency token, and when it was issued. */
  readonly token: string;
  readonly issuedAt: number;
  /** The last completed recovery point. Earlier phases are never repeated. */
  readonly point: 'started' | 'reversing' | 'accepted' | 'declined' | 'finished';
  readonly answer: PaymentAnswer | null;
  /** The last event that this request caused. */
  readonly event: ChargeEvent | null;
}

export interface ClaimArgument {
  readonly key: string;
  readonly order: PaymentOrder;
  readonly request: string;
  /** Name of the new attempt. */
  readonly attempt: string;
  /**
   * True if the attempt may only continue an existing payment. A missing key must not start a new payment, because
   * another attempt may have finished this one and the key may since have been deleted.
   */
  readonly isCompleting: boolean;
}

export type Claim =
  | { readonly status: 'answered'; readonly answer: PaymentAnswer }
  | { readonly status: 'busy'; readonly isOwn: boolean }
  | { readonly status: 'mismatch' }
  | { readonly status: 'absent' }
  | { readonly status: 'claimed'; readonly row: KeyRow };

/** Identifies an attempt and its key. */
export interface AttemptArgument {
  readonly key: string;
  readonly attempt: string;
}

const ID_PREFIXES: Readonly<Record<PaymentOrder['type'], string>> = {
  charge: 'ch',
  authorize: 'ch',
  capture: 'ca',
  void: 'vo',
  refund: 're',
};
export const KEYS = 'keys';
export const OUTBOX = 'outbox';

/**
 * Counts how many payments with an unknown outcome were found in the card network's statement, and how many were
 * missing.
 */
export interface Reconciliation {
  readonly found: number;
  readonly missing: number;
}

/** Result of a sweep over the keys. */
export interface Sweep {
  /** Unfinished payments whose lock has expired, so that they need a new attempt. */
  readonly stalled: readonly KeyRow[];
  /**
   * Stalled payments whose token expired before the card network answered. They must be checked against the network's
   * statement.
   */
  readonly unknown: readonly KeyRow[];
  /** A void request for each expired authorization. */
  readonly expired: readonly VoidOrder[];
  /** The number of keys deleted because their retention period ended. */
  readonly forgotten: number;
}

/** The stored procedures on idempotency keys, within one transaction that began at `now`. */
export class Keys extends Component<{ tx: Transaction; now: number; config: Config }> {
  /**
   * Atomic phase 1: locks the key for this attempt. Fails if the key already has an answer, was used with different
   * parameters, or is locked by another attempt. As in the published design, the API server must receive the key's row
   * before it writes, so one that hears nothing from the database takes no lock.
   */
  *claim(argument: ClaimArgument): Task<Claim> {
    const { attempt, isCompleting } = argument;
    const found = yield* this.lookUp(argument);
    const isNew = found.status === 'absent' && !isCompleting;
    if (isNew || found.status === 'claimed') yield* this.tx.awaitClient();
    if (isNew) return yield* this.open(argument);
    if (found.status !== 'claimed') return found;
    const row: KeyRow = { ...found.row, attempt, lockedUntil: this.now + this.config.keyLeaseMicros };
    yield* this.save(row);
    return { status: 'claimed', row };
  }

  /**
   * Starts a payment for a new key. If the payment is rejected immediately, the rejection is stored as the key's
   * answer.
   */
  *open(argument: ClaimArgument): Task<Claim> {
    const { key, order, request, attempt } = argument;
    this.tx.annotate(() => `claims ${key}, not yet committed`);
    const payment: Payment = { id: `${ID_PREFIXES[order.type]}_${attempt}`, order, createdAt: this.now };
    const error = yield* new Payments(this.tx).open(payment);
    const token = { token: payment.id, issuedAt: this.now };
    const begun = { key, request, attempt, ...token, lockedUntil: this.now + this.config.keyLeaseMicros, ...payment };
    if (error !== null) {
      const answer: PaymentAnswer = { id: payment.id, order, error };
      yield* this.save({ ...begun, point: 'finished', answer, event: null });
      return { status: 'answered', answer };
    }
    const row: KeyRow = { ...begun, point: 'started', answer: null, event: openingEvent(payment) };
    yield* this.saveWithEvent(row);
    return { status: 'claimed', row };
  }

  /**
   * Returns what `claim` would find, without changing anything. The status is `claimed` if the previous lock has
   * expired or this attempt already holds it.
   */
  *lookUp(argument: ClaimArgument): Task<Claim> {
    const row = yield* this.tx.get<KeyRow>(KEYS, argument.key);
    const isAbsent = row === undefined || this.#isForgotten(row);
    this.tx.annotate(() => `looks up ${argument.key}: ${isAbsent ? 'unused' : 'used'}`);
    return isAbsent ? { status: 'absent' } : this.match(row, argument);
  }

  protected match(row: KeyRow, { order, request, attempt }: ClaimArgument): Claim {
    if (canonicalText(row.order) !== canonicalText(order)) return { status: 'mismatch' };
    if (row.answer !== null) return { status: 'answered', answer: row.answer };
    const isFree = row.attempt === attempt || this.now >= row.lockedUntil;
    return isFree ? { status: 'claimed', row } : { status: 'busy', isOwn: row.request === request };
  }

  /** Atomic phase 2: records the card network's answer. Returns false if another attempt has taken over the key. */
  *recordReply(argument: AttemptArgument & { readonly isAccepted: boolean }): Task<boolean> {
    const row = yield* this.#rowOf(argument);
    if (row === undefined) return false;
    if (row.point === 'started') yield* this.save({ ...row, point: argument.isAccepted ? 'accepted' : 'declined' });
    return true;
  }

  /**
   * Abandons an authorization that timed out. The decision is recorded before the reversal is sent, so that no other
   * attempt can approve a reversed authorization.
   * Returns null if another attempt has taken over the key, or if the outcome is already known.
   */
  *beginReversal(argument: AttemptArgument): Task<KeyRow | null> {
    const row = yield* this.#rowOf(argument);
    if (row?.point !== 'started' && row?.point !== 'reversing') return null;
    const reversing: KeyRow = { ...row, point: 'reversing' };
    yield* this.save(reversing);
    return reversing;
  }

  /** Records that the card network has the reversal. Returns false if another attempt has taken over the key. */
  *recordReversal(argument: AttemptArgument): Task<boolean> {
    const row = yield* this.#rowOf(argument);
    if (row?.point === 'reversing') yield* this.save({ ...row, point: 'declined' });
    return row !== undefined;
  }

  /**
   * Atomic phase 3: writes ledger entry, events and answer in one transaction. Returns null if another attempt has taken
   * over the key.
   */
  *finish(argument: AttemptArgument): Task<KeyRow | null> {
    const row = yield* this.#rowOf(argument);
    if (row === undefined || row.point === 'started' || row.point === 'reversing') return null;
    if (row.answer !== null) return row;
    const { id, order } = row;
    const isAccepted = row.point === 'accepted';
    const answer: PaymentAnswer = { id, order, error: isAccepted ? null : 'card declined' };
    const finished: KeyRow = {
      ...row,
      point: 'finished',
      answer,
      event: yield* new Payments(this.tx).close(row, isAccepted),
    };
    yield* this.saveWithEvent(finished);
    return finished;
  }

  /**
   * Looks up payments with expired tokens in the card network's statement. A listed payment is marked as accepted. An
   * unlisted payment can no longer execute under its old token, so it is safe to retry with a new token.
   */
  *reconcile({ since, until, tokens }: Statement): Task<Reconciliation> {
    const accepted = new Set(tokens);
    let found = 0;
    let missing = 0;
    for (const row of yield* this.tx.rows<KeyRow>(KEYS)) {
      const { id, token, issuedAt, point } = row;
      const isCovered = issuedAt - CLOCK_MARGIN_MICROS >= since && issuedAt + TOKEN_MICROS < until;
      if (point !== 'started' || !isCovered) continue;
      if (accepted.has(token)) {
        found++;
        yield* this.save({ ...row, point: 'accepted' });
      } else {
        missing++;
        yield* this.save({ ...row, token: `${id}/${this.now}`, issuedAt: this.now });
      }
    }
    return { found, missing };
  }

  /** Deletes keys whose retention period has ended, and finds stalled payments and expired authorizations. */
  *sweep(): Task<Sweep> {
    const stalled: KeyRow[] = [];
    let forgotten = 0;
    for (const row of yield* this.tx.rows<KeyRow>(KEYS)) {
      if (this.#isForgotten(row)) {
        yield* this.tx.put(KEYS, row.key, null);
        forgotten++;
      } else if (row.answer === null && this.now >= row.lockedUntil) stalled.push(row);
    }
    const isUnknown = ({ point, issuedAt }: KeyRow): boolean =>
      point === 'started' && this.now - issuedAt > TOKEN_MICROS + CLOCK_MARGIN_MICROS;
    return {
      stalled: stalled.filter((row) => !isUnknown(row)),
      unknown: stalled.filter(isUnknown),
      expired: yield* new Payments(this.tx).expiredAuthorizations(this.now),
      forgotten,
    };
  }

  /**
   * Whether a key's retention period has ended. Keys of unfinished payments never expire, because the background
   * completer could otherwise start the payment again.
   */
  #isForgotten({ answer, createdAt }: KeyRow): boolean {
    return answer !== null && this.now - createdAt >= this.config.retentionMicros;
  }

  /** Locks and returns the key's row. Returns undefined if another attempt has taken over the key. */
  *#rowOf({ key, attempt }: AttemptArgument): Task<KeyRow | undefined> {
    const row = yield* this.tx.lock<KeyRow>(KEYS, key);
    return row?.attempt === attempt ? row : undefined;
  }

  protected save(row: KeyRow): Task<void> {
    return this.tx.put(KEYS, row.key, row);
  }

  /** Saves the row and adds its event to the outbox in one transaction, so that neither can exist without the other. */
  protected *saveWithEvent(row: KeyRow): Task<void> {
    yield* this.save(row);
    if (row.event !== null) yield* this.tx.put(OUTBOX, row.event.event, row.event);
  }
}
