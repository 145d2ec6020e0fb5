import {
  canonicalText,
  cite,
  endOf,
  fieldsOf,
  Findings,
  type Guarantee,
  type History,
  resultOf,
  sentence,
  type Verdict,
  withEvidence,
} from 'capcheck/unstable/checkers';
import { type Journal, longestOf, readJournals } from './journals.ts';
import { DECLINED, holdNanosOf, type PaymentRequest, readRequests, type Terms } from './payments.ts';

export function paymentRules(terms: Terms): Guarantee {
  const { releaseMicros: _, ...parameters } = terms;
  return {
    name: 'payment-rules',
    promise:
      'A payment is rejected if and only if it is invalid, and with the correct reason. Valid payments are booked as requested.',
    evidence: 'black-box',
    parameters,
    anomalies: {
      'invalid-accepted': 'A payment succeeded although its card, order, merchant or amount was invalid.',
      'valid-rejected': 'A payment was rejected for a reason that cannot have been true.',
      'wrong-booking': "A ledger entry does not match its payment's accounts or amounts, or belongs to another charge.",
    },
    check: (history) => check(history, terms),
  };
}

/** The requests that could have influenced the request being checked, because they began before it ended. */
interface Context {
  /**
   * The first request with the same idempotency key. The reply may have been decided at any time since that request.
   */
  readonly first: PaymentRequest;
  /** Other requests with the same idempotency key. */
  readonly sameKey: readonly PaymentRequest[];
  /** Charges and authorizations for the same order and merchant that may have succeeded. */
  readonly openings: readonly PaymentRequest[];
  /** Captures, voids and refunds for the same order that used other keys and may have succeeded. */
  readonly rivals: readonly PaymentRequest[];
}

/**
 * Checks that each reply is justified. Concurrent and unanswered requests are assumed to have had whichever outcome
 * best explains the reply. O(n × requests per order).
 */
function check(history: History, terms: Terms): Verdict {
  const requests = history.view(readRequests);
  const keys = Map.groupBy(requests, ({ key }) => key);
  const possible = requests.filter(({ operation }) => operation.outcome !== 'fail');
  const orders = Map.groupBy(possible, ({ key, order = key }) => order);
  const findings = new Findings();
  const exercised = { accepted: 0, rejected: 0 };
  for (const request of requests) {
    const { operation, key, order = key, merchant } = request;
    if (operation.outcome !== 'ok' && operation.outcome !== 'fail') continue;
    const hasBegun = (other: PaymentRequest): boolean =>
      other !== request && other.operation.invoke.index < endOf(operation);
    const related = orders.get(order)?.filter(hasBegun) ?? [];
    const context: Context = {
      first: keys.get(key)![0]!,
      sameKey: keys.get(key)!.filter(hasBegun),
      openings: related.filter((other) => other.order === undefined && other.merchant === merchant),
      rivals: related.filter((other) => other.order !== undefined && other.key !== key),
    };
    const isOk = operation.outcome === 'ok';
    exercised[isOk ? 'accepted' : 'rejected']++;
    if (isOk ? mayBeValid(request, context, terms) : mayBeRejected(request, context, terms)) continue;
    const problem = isOk ? sentence`it was invalid` : sentence`that cannot have been true`;
    findings.add(isOk ? 'invalid-accepted' : 'valid-rejected', () =>
      withEvidence(
        sentence`${operation} ${cite.outcome(operation)}, but ${problem}.`,
        ...related.map((other) => other.operation),
      ),
    );
  }
  const journal = longestOf(history.view(readJournals));
  if (journal !== undefined) checkBookings(journal, possible, terms, findings);
  return findings.verdict(exercised, exercised.accepted === 0 ? 'no payment succeeded' : undefined);
}

function mayBeValid(request: PaymentRequest, { first, openings, rivals }: Context, terms: Terms): boolean {
  const { f, card, amount } = request;
  if (card !== undefined) return card !== 'declined';
  const done = rivals.filter(({ operation }) => operation.outcome === 'ok');
  const valid = openings.filter((opening) => opening.card !== 'declined');
  if (f === 'refund') {
    const captures = [...valid, ...rivals].filter((other) => other.f === 'charge' || other.f === 'capture');
    return captures.some((capture) => amount + refundedBy(done) <= capture.amount) && valid.length > 0;
  }
  const isExpired = (hold: PaymentRequest): boolean =>
    hold.operation.outcome === 'ok' &&
    first.operation.invoke.time >
      resultOf(hold.operation).time + holdNanosOf(hold, terms) + terms.clockErrorMicros * 1000;
  return (
    done.every((other) => other.f === 'refund') &&
    valid.some((hold) => hold.f === 'authorize' && amount <= hold.amount) &&
    (f === 'void' || !valid.some(isExpired))
  );
}

function mayBeRejected(request: PaymentRequest, { first, sameKey, openings, rivals }: Context, terms: Terms): boolean {
  const { operation, f, card, amount } = request;
  const { time, error } = resultOf(operation);
  const hasPassed = (since: PaymentRequest, nanos: number): boolean =>
    time >= since.operation.invoke.time + nanos - terms.clockErrorMicros * 1000;
  const certain = [...openings, ...rivals].filter(
    (other) => other.operation.outcome === 'ok' && endOf(other.operation) < first.operation.invoke.index,
  );
  const holds = openings.filter((opening) => opening.f === 'authorize');
  const mayBeExpired = holds.some((hold) => hasPassed(hold, holdNanosOf(hold, terms)));
  switch (error) {
    case 'conflict':
      return sameKey.length > 0;
    case 'key reused with different parameters':
      return sameKey.some((other) => parametersOf(other) !== parametersOf(request));
    case DECLINED:
      return card === 'declined' || (f === 'authorize' && hasPassed(first, terms.reversalMicros * 1000));
    case 'no such charge':
      return f === 'refund' && !openings.some((opening) => certain.includes(opening));
    case 'refund exceeds the remaining amount': {
      const captured = certain.find((other) => other.f === 'charge' || other.f === 'capture')?.amount ?? 0;
      return f === 'refund' && openings.length > 0 && amount + refundedBy(rivals) > captured;
    }
    case 'no open authorization':
      return (
        !holds.some((hold) => certain.includes(hold)) || mayBeExpired || rivals.some((other) => other.f !== 'refund')
      );
    case 'the authorization has expired':
      return f === 'capture' && mayBeExpired;
    case 'capture exceeds the authorized amount':
      return f === 'capture' && holds.some((hold) => amount > hold.amount);
    default:
      return false;
  }
}

function parametersOf({ f, operation }: PaymentRequest): string {
  return canonicalText([f, operation.invoke.value]);
}

/** Sums the refunds. If several requests share a key, only the largest amount counts. */
function refundedBy(requests: readonly PaymentRequest[]): number {
  const refunds = Map.groupBy(
    requests.filter(({ f }) => f === 'refund'),
    ({ key }) => key,
  );
  return [...refunds.values()].reduce((sum, attempts) => sum + Math.max(...attempts.map(({ amount }) => amount)), 0);
}

/**
 * Checks that each ledger entry's postings match a request with that key, and that its charge id matches the id
 * returned to the client.
 */
function checkBookings(
  { read, entries }: Journal,
  possible: readonly PaymentRequest[],
  terms: Terms,
  findings: Findings,
): void {
  const keys = Map.groupBy(possible, ({ key }) => key);
  for (const { reference, charge, postings } of entries) {
    const attempts = keys.get(reference) ?? [];
    const isBooked = (request: PaymentRequest): boolean => {
      const opening = keys.get(request.order ?? reference)?.find(({ operation }) => operation.outcome === 'ok');
      const id = opening === undefined ? charge : fieldsOf(resultOf(opening.operation), '{ id, … }')['id'];
      return id === charge && canonicalText(Object.fromEntries(postings)) === canonicalText(postingsOf(request, terms));
    };
    if (!attempts.some(isBooked))
      findings.add('wrong-booking', () =>
        withEvidence(
          sentence`${read} found ${reference} booked on charge ${charge} with postings ${cite.value(postings)}, which no request explains.`,
          ...attempts.map(({ operation }) => operation),
        ),
      );
  }
}

function postingsOf({ f, merchant, amount }: PaymentRequest, { feePercent }: Terms): Readonly<Record<string, number>> {
  const account = `merchant ${merchant}`;
  if (f === 'refund') return { 'card-network': -amount, [account]: amount };
  const fee = Math.floor((amount * feePercent) / 100);
  return { 'card-network': amount, [account]: fee - amount, fees: -fee };
}
