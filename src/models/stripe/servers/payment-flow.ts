import { Component } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import {
  CARD_NETWORK,
  CLOCK_MARGIN_MICROS,
  NETWORK_PAUSE_MICROS,
  NETWORK_TRIES_MICROS,
  NETWORK_TRY_MICROS,
  REVERSAL_MICROS,
} from './config.ts';
import type { DatabaseSession } from './database-session.ts';
import type { Claim, ClaimArgument, KeyRow } from './keys.ts';
import type {
  ApiReply,
  MoveMoney,
  MoveMoneyReply,
  PaymentAnswer,
  PaymentOrder,
  Reverse,
  StripeMessage,
} from './messages.ts';

/**
 * The reply when an attempt ends without knowing the outcome. A client retry or the background completer will continue
 * the payment.
 */
const UNFINISHED: ApiReply = { status: 'unavailable' };

interface PaymentFlowContext {
  readonly host: Host<StripeMessage>;
  readonly database: DatabaseSession;
  /** Whether the card network accepts reversals. If not, an authorization is retried like any other payment. */
  readonly takesReversals: boolean;
}

/**
 * Executes a payment in atomic phases with recovery points (Leach, "Implementing Stripe-like Idempotency Keys in
 * Postgres", 2017):
 * 1. Lock the idempotency key, and store a token for the card network.
 * 2. Ask the card network to move the money, and record its answer.
 * 3. Write the ledger entry, the event and the response.
 *
 * After a crash, the next attempt continues from the last recovery point.
 */
export class PaymentFlow extends Component<PaymentFlowContext> {
  #attempts = 0;

  /** Starts the payment for an idempotency key, or resumes the payment if it has already started. */
  run(key: string, order: PaymentOrder, request: string): Task<ApiReply> {
    return this.#attempt({ key, order, request, isCompleting: false });
  }

  /** Resumes a stalled payment. Does nothing if the payment has since finished and its key has been deleted. */
  complete({ key, order, request }: KeyRow): Task<ApiReply> {
    return this.#attempt({ key, order, request, isCompleting: true });
  }

  /** Resolves payments whose tokens have expired, by fetching the card network's statement of executed payments. */
  *reconcile(payments: readonly KeyRow[]): Task<void> {
    const since = Math.min(...payments.map(({ issuedAt }) => issuedAt)) - CLOCK_MARGIN_MICROS;
    const statement = yield* this.host.call(CARD_NETWORK, { kind: 'statement', since }, NETWORK_TRY_MICROS);
    if (statement === undefined) return;
    const result = yield* this.database.transact('reconcile', statement);
    this.host.sometimes('stripe: unknown payment found in the statement', (result?.found ?? 0) > 0);
    this.host.sometimes('stripe: unknown payment missing from the statement', (result?.missing ?? 0) > 0);
  }

  /** Runs one attempt, starting with phase 1: locking the key. The attempt continues only if it gets the lock. */
  *#attempt({ key, order, request, isCompleting }: Omit<ClaimArgument, 'attempt'>): Task<ApiReply> {
    const attempt = `${this.host.name}.${this.host.restarts}.${++this.#attempts}`;
    const claim = yield* this.database.transact('claim-key', { key, order, request, attempt, isCompleting });
    if (claim === undefined) return UNFINISHED;
    this.#observeClaim(claim, key, attempt);
    if (claim.status === 'answered') return replyOf(claim.answer);
    if (claim.status === 'busy') return { status: 'conflict', isOwn: claim.isOwn };
    if (claim.status !== 'claimed') return { status: 'mismatch' };
    return yield* this.#resume(claim.row);
  }

  /** Runs the phases after the key's last recovery point. */
  *#resume(row: KeyRow): Task<ApiReply> {
    const { key, attempt } = row;
    if (row.point === 'started') {
      // Call the card network. This external call cannot be rolled back, but the stored token makes it safe to repeat.
      const isReversible = row.order.type === 'authorize' && this.takesReversals;
      const answer = yield* this.moveMoney(row, isReversible);
      if (answer === undefined && isReversible) {
        const reversing = (yield* this.database.transact('begin-reversal', { key, attempt })) ?? null;
        return reversing === null ? UNFINISHED : yield* this.#resume(reversing);
      }
      if (answer === undefined || answer.status === 'expired') return UNFINISHED;

      // Phase 2: record the answer, so that no later attempt calls the card network.
      const isAccepted = answer.status === 'accepted';
      const isRecorded = yield* this.database.transact('record-reply', { key, attempt, isAccepted });
      if (isRecorded !== true) return UNFINISHED;
    }
    if (row.point === 'reversing' && !(yield* this.reverse(row))) return UNFINISHED;

    // Phase 3: write the ledger entry, the event and the response together.
    const finished = yield* this.finish(row);
    if (finished === null || finished.answer === null) return UNFINISHED;
    return replyOf(finished.answer);
  }

  protected *finish({ key, attempt }: KeyRow): Task<KeyRow | null> {
    return (yield* this.database.transact('finish-key', { key, attempt })) ?? null;
  }

  /**
   * Sends a timeout reversal, as in ISO 8583, and returns whether it succeeded. If not, the next attempt resends it.
   */
  protected *reverse({ key, attempt, token, order }: KeyRow): Task<boolean> {
    const message: Reverse = { kind: 'reverse', token, order };
    if ((yield* this.host.call(CARD_NETWORK, message, NETWORK_TRY_MICROS)) !== true) return false;
    return (yield* this.database.transact('record-reversal', { key, attempt })) === true;
  }

  protected *moveMoney({ token, order, issuedAt }: KeyRow, isReversible: boolean): Task<MoveMoneyReply | undefined> {
    const message: MoveMoney = { kind: 'move-money', token, issuedAt, order };
    if (isReversible) return yield* this.host.call(CARD_NETWORK, message, REVERSAL_MICROS);
    for (const tryMicros of NETWORK_TRIES_MICROS) {
      const reply = yield* this.host.call(CARD_NETWORK, message, tryMicros);
      if (reply !== undefined) return reply;
      this.host.reachable('stripe: outcome at the card network unknown');
      yield* this.host.sleep(this.host.randomBelow(NETWORK_PAUSE_MICROS));
    }
    return undefined;
  }

  #observeClaim(claim: Claim, key: string, attempt: string): void {
    this.host.sometimes('stripe: key answered from its row', claim.status === 'answered');
    this.host.sometimes('stripe: key busy with another request', claim.status === 'busy' && !claim.isOwn);
    this.host.sometimes('stripe: key reused with different parameters', claim.status === 'mismatch');
    if (claim.status !== 'claimed') return;
    this.host.always(claim.row.attempt === attempt, 'an attempt works only on a key that it has claimed', () => ({
      rowAttempt: claim.row.attempt,
      attempt,
      key,
    }));
    this.host.sometimes('stripe: payment resumed', !claim.row.id.endsWith(`_${attempt}`));
    this.host.sometimes('stripe: payment resumed after the money had moved', claim.row.point === 'accepted');
  }
}

function replyOf(answer: PaymentAnswer): ApiReply {
  return answer.error === null ? { status: 'done', value: answer } : { status: 'declined', why: answer.error };
}
