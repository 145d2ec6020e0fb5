import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readApplications } from './event-delivery.ts';
import { addUp, citeEntries, type OrderTotals } from './order-totals.ts';
import { DECLINED, type NetworkEntry, readNetworkEntries, readPaymentKeys } from './payments.ts';

export const NO_OVER_CAPTURE: Guarantee = {
  name: 'no-over-capture',
  promise:
    'What is taken under an authorization never exceeds it, and nothing is taken under one that was given up. One that was declined holds no money, and one that was approved is not reversed.',
  anomalies: {
    'over-capture': 'More was taken from a card than its owner had authorized.',
    'captured-and-voided': 'An authorization was given up, and money was taken under it all the same.',
    'unauthorized-capture': 'Money was taken under an authorization that did not exist yet.',
    'double-authorization': 'The money of one order was held twice.',
    'refused-but-held': 'An authorization was declined, and the money stays held.',
    'approved-but-reversed': 'A client was told that money is held, and the authorization was reversed.',
  },
  check: checkNoOverCapture,
};

/**
 * Adds up the card network's entries in their order: after each one, the captures under an authorization must not
 * exceed it, and none of it may be both captured and voided or reversed. In the end, holds must agree with the
 * answers. O(entries + attempts).
 */
export function checkNoOverCapture(history: History): Verdict {
  const keys = readPaymentKeys(history);
  const findings = new Findings();
  const counts = { authorization: 0, capture: 0, void: 0 };
  // A charge is captured at once, under its own key.
  const entries = readNetworkEntries(history).filter(
    ({ type, order, reference }) => type !== 'refund' && !(type === 'capture' && order === reference),
  );
  const orders = new Map<string, OrderTotals>();
  for (const [{ type, order }, totals] of addUp(entries)) {
    orders.set(order, totals);
    if (type !== 'refund' && type !== 'reversal') counts[type]++;
    for (const kind of anomaliesAfter(type, totals))
      findings.add(kind, () => citeEntries(`The card network has for ${order}`, totals, keys));
  }
  // A client that has given up learns of a decline by its event.
  const failed = new Set(
    readApplications(history).flatMap(({ type, reference }) => (type === 'charge.failed' ? [reference] : [])),
  );
  for (const [order, totals] of orders) {
    const attempts = keys.get(order)?.attempts ?? [];
    const isDeclined = attempts.some(({ outcome, completion }) => outcome === 'fail' && completion?.error === DECLINED);
    const last = totals.entries.findLast(({ type }) => type !== 'capture');
    if (last?.type === 'authorization' && (isDeclined || failed.has(order)))
      findings.add('refused-but-held', () =>
        citeEntries(`${order} was declined, but the card network has`, totals, keys),
      );
    if (attempts.some(({ outcome }) => outcome === 'ok') && totals.entries.some(({ type }) => type === 'reversal'))
      findings.add('approved-but-reversed', () =>
        citeEntries(`${order} was approved, but the card network has`, totals, keys),
      );
  }
  const exercised = { authorizations: counts.authorization, captures: counts.capture, voids: counts.void };
  return verdictOf(
    findings.all(),
    exercised,
    counts.capture === 0 ? 'nothing was captured under an authorization' : undefined,
  );
}

/** The anomalies of an authorization after an entry of this type. */
function anomaliesAfter(
  type: NetworkEntry['type'],
  { entries, authorization, capture }: OrderTotals,
): readonly string[] {
  const numberOf = (wanted: NetworkEntry['type']): number => entries.filter((entry) => entry.type === wanted).length;
  if (type === 'authorization') return numberOf(type) > 1 ? ['double-authorization'] : [];
  const isBoth = capture > 0 && numberOf('void') + numberOf('reversal') > 0 ? ['captured-and-voided'] : [];
  if (type === 'void' || type === 'reversal') return isBoth;
  if (authorization === 0) return [...isBoth, 'unauthorized-capture'];
  return capture > authorization ? [...isBoth, 'over-capture'] : isBoth;
}
