import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readPartitions } from './log-history.ts';

export const OFFSET_AGREEMENT: Guarantee = {
  name: 'offset-agreement',
  promise: 'An offset of a partition stands for one record, the same one for all producers and consumers, forever.',
  anomalies: {
    'inconsistent-offsets': 'One offset of a partition names different records.',
  },
  check: checkOffsetAgreement,
};

/**
 * Checks that an offset identifies one record: no send or poll returns another one there (Jepsen:
 * inconsistent-offsets). O(records).
 */
export function checkOffsetAgreement(history: History): Verdict {
  const findings = new Findings();
  let offsets = 0;
  let seenAgain = 0;
  for (const [partition, { at, reports }] of history.view(readPartitions)) {
    offsets += at.size;
    seenAgain += reports;
    for (const [offset, [first, second, ...others]] of at) {
      seenAgain -= second === undefined ? 1 : 2 + others.length;
      if (first === undefined || second === undefined) continue;
      findings.add('inconsistent-offsets', () => ({
        message: `offset ${offset} of ${partition} is ${showValue(first.record.value)} in ${describeInvocation(first.operation)}, but ${showValue(second.record.value)} in ${describeInvocation(second.operation)}.`,
        operations: indicesOf(first.operation, second.operation),
      }));
    }
  }
  const exercised = { offsets, seenAgain };
  return verdictOf(
    findings.of('inconsistent-offsets'),
    exercised,
    offsets === 0 ? 'no offset was told to anyone' : undefined,
  );
}
