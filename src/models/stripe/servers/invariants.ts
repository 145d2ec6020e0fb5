import type { RowStore } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import { CLOCK_MARGIN_MICROS, KEY_LEASE_MICROS, RETRY_WINDOW_MICROS, TOKEN_MICROS } from './config.ts';
import { type KeyRow, KEYS, OUTBOX } from './keys.ts';
import { ACCOUNTS, JOURNAL, type Posting } from './ledger.ts';
import { AUTHORIZATIONS, type ChargeRow, CHARGES, refundsOf } from './payments.ts';
import { ANSWERS } from './procedures.ts';
import type { Verifier } from './transactions.ts';

/** Tables whose rows may be inserted and deleted, but never updated. */
const IMMUTABLE: readonly string[] = [JOURNAL, OUTBOX, ANSWERS, AUTHORIZATIONS];

const NEXT_POINTS: Readonly<Record<KeyRow['point'], readonly KeyRow['point'][]>> = {
  started: ['started', 'reversing', 'accepted', 'declined'],
  reversing: ['reversing', 'declined'],
  accepted: ['accepted', 'finished'],
  declined: ['declined', 'finished'],
  finished: [],
};

/** The constraints of the payment tables, asserted at each commit. */
export const verifyTables: Verifier = (host, rows, changes) => {
  let moved = 0;
  for (const { table, id, before, row } of changes) {
    if (IMMUTABLE.includes(table))
      host.always(before === undefined || row === null, 'an immutable row is never updated', () => ({ table, id }));
    if (table === ACCOUNTS) moved += (row as Posting)[1] - ((before as Posting | undefined)?.[1] ?? 0);
    if (table === CHARGES) verifyCharge(host, before as ChargeRow | undefined, row as ChargeRow);
    if (table === KEYS) verifyKey(host, rows, before as KeyRow | undefined, row as KeyRow | null);
  }
  host.always(moved === 0, 'a transaction leaves the sum of the balances unchanged', () => ({ moved }));
};

function verifyCharge(host: Host, before: ChargeRow | undefined, after: ChargeRow): void {
  if (before === undefined) return;
  host.always(after.charge === before.charge, 'an order has one charge', () => ({
    afterCharge: after.charge,
    beforeCharge: before.charge,
  }));
  host.always(after.events === before.events + 1, 'the events of a charge are numbered consecutively', () => ({
    afterEvents: after.events,
    beforeEvents: before.events,
  }));
  host.always(before.captured === 0 || after.captured === before.captured, 'a charge is captured once', () => ({
    beforeCaptured: before.captured,
    afterCaptured: after.captured,
  }));
}

function verifyKey(host: Host, rows: RowStore, before: KeyRow | undefined, after: KeyRow | null): void {
  if (before !== undefined && before.id === after?.id) verifyStep(host, before, after);
  else if (before !== undefined)
    host.always(
      before.answer !== null && host.now() - before.createdAt >= RETRY_WINDOW_MICROS,
      'a key is kept until it is answered and no client retries',
      () => ({ answer: before.answer, now: host.now(), createdAt: before.createdAt }),
    );
  if (after === null) return;
  const { id, order, point, answer } = after;
  host.always((point === 'finished') === (answer !== null), 'exactly the finished keys have an answer', () => ({
    point,
    answer,
  }));
  host.always(point !== 'declined' || 'card' in order, 'only a card is declined', () => ({ point, order }));
  host.always(point !== 'reversing' || order.type === 'authorize', 'only an authorization is reversed', () => ({
    point,
    type: order.type,
  }));
  const isBooked = answer?.error === null && order.type !== 'authorize' && order.type !== 'void';
  host.always(
    isBooked === (rows.get(JOURNAL, id) !== undefined),
    'a payment is booked together with its answer',
    () => ({ error: answer?.error, type: order.type, id }),
  );
  if (order.type !== 'refund') return;
  const refunded = rows.rows<number>(refundsOf(order)).reduce((sum, amount) => sum + amount, 0);
  const captured = rows.get<ChargeRow>(CHARGES, order.order)?.captured ?? 0;
  host.always(refunded <= captured, 'refunds in progress stay within the captured amount', () => ({
    refunded,
    captured,
  }));
}

/** Asserts that an update to a key's row is a valid step for the payment. */
function verifyStep(host: Host, before: KeyRow, after: KeyRow): void {
  const points = (): object => ({ key: after.key, from: before.point, to: after.point });
  host.always(NEXT_POINTS[before.point].includes(after.point), 'a payment never returns to a recovery point', points);
  host.always(
    after.attempt === before.attempt || after.lockedUntil - before.lockedUntil >= KEY_LEASE_MICROS,
    'an attempt takes over a key only after its lease',
    () => ({
      afterAttempt: after.attempt,
      beforeAttempt: before.attempt,
      afterLockedUntil: after.lockedUntil,
      beforeLockedUntil: before.lockedUntil,
    }),
  );
  const isExpired = after.issuedAt - before.issuedAt >= TOKEN_MICROS - CLOCK_MARGIN_MICROS;
  host.always(
    after.token === before.token || (after.point === 'started' && isExpired),
    'only an expired token of unknown outcome is replaced',
    () => ({ afterToken: after.token, beforeToken: before.token, point: after.point, issuedAt: after.issuedAt }),
  );
}
