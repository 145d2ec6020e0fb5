import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { addUp, citeEntries, type OrderTotals } from './order-totals.ts';
import { type NetworkEntry, readNetworkEntries, readPaymentKeys } from './payments.ts';

export const NO_OVER_CAPTURE: Guarantee = {
  name: 'no-over-capture',
  promise: 'What is taken under an authorization never exceeds it, and nothing is taken under one that was given up.',
  anomalies: {
    'over-capture': 'More was taken from a card than its owner had authorized.',
    'captured-and-voided': 'An authorization was given up, and money was taken under it all the same.',
    'unauthorized-capture': 'Money was taken under an authorization that did not exist yet.',
    'double-authorization': 'The money of one order was held twice.',
  },
  check: checkNoOverCapture,
};

/**
 * Adds up the card network's entries in their order: after each one, the captures under an authorization must not
 * exceed it, and none of it may be both captured and voided. O(entries + attempts).
 */
export function checkNoOverCapture(history: History): Verdict {
  const keys = readPaymentKeys(history);
  const findings = new Findings();
  const counts = { authorization: 0, capture: 0, void: 0 };
  // A charge is captured at once, under its own key.
  const entries = readNetworkEntries(history).filter(
    ({ type, order, reference }) => type !== 'refund' && !(type === 'capture' && order === reference),
  );
  for (const [{ type, order }, totals] of addUp(entries)) {
    if (type !== 'refund') counts[type]++;
    for (const kind of anomaliesAfter(type, totals))
      findings.add(kind, () => citeEntries(`The card network has for ${order}`, totals, keys));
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
  const isBoth = capture > 0 && numberOf('void') > 0 ? ['captured-and-voided'] : [];
  if (type === 'void') return isBoth;
  if (authorization === 0) return [...isBoth, 'unauthorized-capture'];
  return capture > authorization ? [...isBoth, 'over-capture'] : isBoth;
}
