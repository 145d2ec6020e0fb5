import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readFinalWorkflows } from './workflow-history.ts';

export const EXACTLY_ONCE_PAYMENT: Guarantee = {
  name: 'exactly-once-payment',
  promise: 'A trip is paid once, however often the payment is attempted, and a trip that says that it was paid was.',
  anomalies: {
    'double-payment': 'A trip was paid more than once.',
    'missing-payment': 'A history says that a trip was paid, and the provider has moved no money for it.',
  },
  check: checkPayments,
};

const PAID = 'paid';

/** Compares the payment provider's ledger with the workflow histories. O(payments + events). */
export function checkPayments(history: History): Verdict {
  const findings = new Findings();
  const entries = new Set<string>();
  const payments = new Map<string, Operation>();
  for (const stated of history.observations('payment')) {
    const { entry, workflow } = fieldsOf(stated, '{ entry, token, workflow }');
    // After a crash the provider may report an entry again, under the same number.
    if (entries.has(String(entry))) continue;
    entries.add(String(entry));
    const first = payments.get(String(workflow));
    if (first === undefined) payments.set(String(workflow), stated);
    else
      findings.add('double-payment', () => ({
        message: `${String(workflow)} was paid twice (observations ${first.index} and ${stated.index}).`,
        operations: [first.index, stated.index],
      }));
  }
  for (const { workflow, read, events } of readFinalWorkflows(history).values())
    if (events.some(({ result }) => result === PAID) && !payments.has(workflow))
      findings.add('missing-payment', () => ({
        message: `${describeInvocation(read)} found that it was paid, and the provider knows nothing of it.`,
        operations: indicesOf(read),
      }));
  const exercised = { payments: payments.size };
  return verdictOf(findings.all(), exercised, payments.size === 0 ? 'nothing was paid' : undefined);
}
