import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, describeOutcome, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { DECLINED, MOVING, paymentOf, PAYMENTS, readPaymentKeys, unexpected } from './payments.ts';
import { type Journal, readJournals } from './journals.ts';

export const EVENT_DELIVERY: Guarantee = {
  name: 'event-delivery',
  promise: 'Every event of a charge reaches its consumer, which applies each event once and in order.',
  anomalies: {
    'lost-event': 'A charge went through, but an event that tells of it never arrived.',
    'wrong-event': 'An event says something else of a charge than the ledger.',
    'duplicate-event': 'A consumer applied an event more than once.',
    'reordered-event': 'A consumer applied the events of a charge in the wrong order.',
    'phantom-event': 'A consumer applied an event of something that never happened.',
  },
  check: checkEventDelivery,
};

const SHAPE = '{ entry, event, charge, reference, sequence, type }';
/** The events of a successful payment, by the operation that asks for it. */
const EVENTS_OF_SUCCESS: Readonly<Record<string, readonly string[]>> = {
  charge: ['charge.created', 'charge.succeeded'],
  authorize: ['charge.created', 'charge.succeeded'],
  capture: ['charge.captured'],
  void: ['charge.voided'],
  refund: ['charge.refunded'],
};
const MONEY_MOVED: readonly string[] = ['charge.succeeded', 'charge.captured', 'charge.refunded'];
const EVENTS_OF_DECLINE = ['charge.created', 'charge.failed'];

/** An event that a consumer reports to have applied. */
interface Application {
  readonly event: string;
  readonly charge: string;
  /** The idempotency key of the payment that the event tells of. */
  readonly reference: string;
  readonly sequence: number;
  readonly type: string;
  readonly index: number;
}

/**
 * Checks that events match the ledger. For each payment in the last read of the ledger, every event was applied once and
 * in order. Declined cards, authorizations
 * and voids have their events too, and no event tells of moved money that is missing from the ledger. O(entries + events).
 */
export function checkEventDelivery(history: History): Verdict {
  const applications = readApplications(history);
  const last = readJournals(history).at(-1);
  const findings = new Findings();
  const applied = new Map<string, Application>();
  const latest = new Map<string, Application>();
  let again = 0;
  for (const application of applications) {
    const { event, charge } = application;
    const before = applied.get(event);
    if (before !== undefined) {
      again++;
      addAnomaly('duplicate-event', `${event} was applied twice`, before, application, findings);
      continue;
    }
    applied.set(event, application);
    const previous = latest.get(charge);
    if (previous !== undefined && previous.sequence > application.sequence)
      addAnomaly('reordered-event', `${event} was applied after ${previous.event}`, previous, application, findings);
    else latest.set(charge, application);
  }
  const exercised = { events: applied.size, appliedAgain: again, charges: last?.entries.length ?? 0 };
  if (last !== undefined) {
    compareWithLedger(history, last, applied.values(), findings);
    checkAnswers(history, last, applications, findings);
  }
  return verdictOf(
    findings.all(),
    exercised,
    findings.all().length === 0 && (last === undefined || last.entries.length === 0)
      ? 'no reading of the ledger shows a charge'
      : undefined,
  );
}

function addAnomaly(kind: string, what: string, first: Application, second: Application, findings: Findings): void {
  findings.add(kind, () => ({
    message: `${what} (observations ${first.index} and ${second.index}).`,
    operations: [first.index, second.index],
  }));
}

function compareWithLedger(
  history: History,
  { read, entries }: Journal,
  applied: Iterable<Application>,
  findings: Findings,
): void {
  const keys = readPaymentKeys(history);
  const byPayment = new Map(
    entries.map(({ charge, reference }) => [paymentName(charge, reference), [] as Application[]]),
  );
  for (const application of applied) {
    const { type, charge, reference, event, index } = application;
    const events = byPayment.get(paymentName(charge, reference));
    events?.push(application);
    const isAuthorized = keys.get(reference)?.attempts[0]?.invoke.f === 'authorize';
    if (events !== undefined || isAuthorized || !MONEY_MOVED.includes(type) || index > read.invoke.index) continue;
    findings.add('phantom-event', () => ({
      message: `${event} says ${type} of ${reference} (observation ${index}), but ${describeInvocation(read)}, which began later, found no entry of it in the ledger.`,
      operations: [index, ...indicesOf(read)],
    }));
  }
  for (const { charge, reference } of entries) {
    const events = byPayment.get(paymentName(charge, reference)) ?? [];
    const expected = EVENTS_OF_SUCCESS[keys.get(reference)?.attempts[0]?.invoke.f ?? 'charge'] ?? [];
    const missing = expected.find((type) => !events.some((event) => event.type === type));
    if (missing === undefined) continue;
    const found = `${describeInvocation(read)} found ${reference} in the ledger`;
    const wrong = events.find(({ type }) => !expected.includes(type));
    if (wrong === undefined)
      findings.add('lost-event', () => ({
        message: `${found}, but no ${missing} of its charge ${charge} was ever applied.`,
        operations: indicesOf(read),
      }));
    else
      findings.add('wrong-event', () => ({
        message: `${found}, but ${wrong.event} says ${wrong.type} of it (observation ${wrong.index}).`,
        operations: [wrong.index, ...indicesOf(read)],
      }));
  }
}

function paymentName(charge: string, reference: string): string {
  return JSON.stringify([charge, reference]);
}

/**
 * Checks the events of answers that need no entry in the ledger: declined cards, authorizations and voids. Their
 * idempotency key identifies them.
 */
function checkAnswers(
  history: History,
  { read }: Journal,
  applications: readonly Application[],
  findings: Findings,
): void {
  const told = new Set(applications.map(({ reference, type }) => `${type} ${reference}`));
  const seen = new Set<string>();
  for (const attempt of history.of(...PAYMENTS)) {
    const expected = eventsOf(attempt);
    if (expected === undefined || (attempt.completion?.index ?? Infinity) > read.invoke.index) continue;
    const { key } = paymentOf(attempt.invoke);
    if (seen.has(key)) continue;
    seen.add(key);
    const missing = expected.find((type) => !told.has(`${type} ${key}`));
    if (missing === undefined) continue;
    findings.add('lost-event', () => ({
      message: `${describeInvocation(attempt)} ${describeOutcome(attempt)}, but no ${missing} of it was ever applied.`,
      operations: indicesOf(attempt),
    }));
  }
}

/** The events that an answer promises, unless the ledger does. */
function eventsOf({ invoke, completion, outcome }: Invocation): readonly string[] | undefined {
  if (completion?.['error'] === DECLINED) return EVENTS_OF_DECLINE;
  return outcome === 'ok' && !MOVING.includes(invoke.f) ? EVENTS_OF_SUCCESS[invoke.f] : undefined;
}

/** Events that consumers applied, in history order. Repeated reports of one application count once. */
export function readApplications(history: History): readonly Application[] {
  const applications = new Map<string, Application>();
  for (const stated of history.observations('event-applied')) {
    const { entry, event, charge, reference, sequence, type } = fieldsOf(stated, SHAPE);
    if (
      typeof event !== 'string' ||
      typeof charge !== 'string' ||
      typeof reference !== 'string' ||
      typeof sequence !== 'number' ||
      typeof type !== 'string'
    )
      throw unexpected(stated, SHAPE);
    const number = `${stated.process} ${String(entry)}`;
    if (!applications.has(number))
      applications.set(number, { event, charge, reference, sequence, type, index: stated.index });
  }
  return [...applications.values()];
}
