import { type Guarantee, type History, paymentGuarantees, type Verdict, verdictOf } from 'capcheck/unstable/checkers';
import { readMovements, readPaymentKeys } from './payments.ts';

export const NO_OVER_REFUND: Guarantee = {
  name: 'no-over-refund',
  promise: 'The refunds of a charge never add up to more than was captured.',
  evidence: 'white-box',
  anomalies: { 'over-refund': 'A customer was refunded more than they had paid.' },
  check: checkNoOverRefund,
};

const PAYMENTS = paymentGuarantees({}, false)[0]!.online!;

/** Checks the card network's entries as a log of payments. Each entry completes the first request for it. */
export function checkNoOverRefund(history: History): Verdict {
  const check = PAYMENTS.start();
  const refunded = new Set<string>();
  for (const { type, reference, order, merchant: account, amount, report } of readMovements(history)) {
    // Money that is captured later does not cover a refund.
    if (type === 'capture' && refunded.has(order)) continue;
    if (type === 'refund') refunded.add(order);
    const f = type === 'refund' ? 'refund' : 'charge';
    // A refund that was paid twice counts twice.
    const names =
      f === 'refund' ? { idempotencyKey: `${reference}#${report.index}`, charge: order } : { idempotencyKey: order };
    const request = history.view(readPaymentKeys).get(reference)?.[0]?.invoke ?? report;
    const invoke = { ...request, f, value: { ...names, account, amount } };
    check.invoke({ invoke, completion: { ...report, f, value: null }, outcome: 'ok' })?.();
  }
  const verdict = check.end();
  const anomalies = (verdict.verdict === 'violated' ? verdict.anomalies : []).map((one) => ({
    ...one,
    kind: 'over-refund',
  }));
  const { requests: charges = 0, refunds = 0 } = verdict.exercised;
  return verdictOf(anomalies, { charges, refunds }, refunds === 0 ? 'nothing was refunded' : undefined);
}
