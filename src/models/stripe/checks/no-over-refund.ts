import {
  cite,
  Findings,
  type Guarantee,
  type History,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { addUp, type OrderTotals, readMovements, readPaymentKeys, withEntries } from './payments.ts';

export const NO_OVER_REFUND: Guarantee = {
  name: 'no-over-refund',
  promise: 'The refunds of a charge never add up to more than was captured.',
  evidence: 'white-box',
  anomalies: {
    'over-refund': 'A customer was refunded more than they had paid.',
  },
  check: checkNoOverRefund,
};

/**
 * Replays the card network's entries in order, and checks at every step that a charge's refunds do not exceed its
 * captures. O(entries + attempts).
 */
export function checkNoOverRefund(history: History): Verdict {
  const keys = history.view(readPaymentKeys);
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
        withEntries(
          sentence`The card network captured ${cite.count(capture, 'cent')} for ${order} and refunded ${cite.count(refund, 'cent')}`,
          totals,
          keys,
        ),
      );
  }
  const partly = [...latest.values()].filter(({ capture, refund }) => refund > 0 && refund < capture).length;
  const exercised = { charges: latest.size, refunds, partlyRefunded: partly };
  return verdictOf(findings.all(), exercised, refunds === 0 ? 'nothing was refunded' : undefined);
}
