import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { addUp, citeEntries, type OrderTotals } from './order-totals.ts';
import { readMovements, readPaymentKeys } from './payments.ts';

export const NO_OVER_REFUND: Guarantee = {
  name: 'no-over-refund',
  promise: 'Refunds of a charge never add up to more than was taken from the card.',
  anomalies: {
    'over-refund': 'A customer got back more than had been paid.',
  },
  check: checkNoOverRefund,
};

/**
 * Adds up the card network's entries in their order: after each one, the refunds of a charge must not exceed its
 * captures. O(entries + attempts).
 */
export function checkNoOverRefund(history: History): Verdict {
  const keys = readPaymentKeys(history);
  const latest = new Map<string, OrderTotals>();
  const findings = new Findings();
  let refunds = 0;
  for (const [{ type, order }, totals] of addUp(readMovements(history))) {
    latest.set(order, totals);
    if (type !== 'refund') continue;
    refunds++;
    const { capture, refund } = totals;
    if (refund > capture)
      findings.add('over-refund', () =>
        citeEntries(`The card network captured ${capture} for ${order} and refunded ${refund}`, totals, keys),
      );
  }
  const partly = [...latest.values()].filter(({ capture, refund }) => refund > 0 && refund < capture).length;
  const exercised = { charges: latest.size, refunds, partlyRefunded: partly };
  return verdictOf(findings.all(), exercised, refunds === 0 ? 'nothing was refunded' : undefined);
}
