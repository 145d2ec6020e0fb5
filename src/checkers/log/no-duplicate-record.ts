import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readPartitions } from './log-history.ts';
import type { RecordHistory } from './partition-history.ts';

export const NO_DUPLICATE_RECORD: Guarantee = {
  name: 'no-duplicate-record',
  promise: 'A record is in the log once, however often its producer had to send it.',
  anomalies: {
    duplicate: 'A record that was sent once is in the log twice or more.',
  },
  check: checkNoDuplicateRecord,
};

/** Checks that no record is at two offsets of a partition (Jepsen: duplicate). Values are unique. O(records). */
export function checkNoDuplicateRecord(history: History): Verdict {
  const findings = new Findings();
  let records = 0;
  for (const [name, partition] of history.view(readPartitions)) {
    for (const record of partition.records) {
      if (record.offsets.length > 0) records++;
      if (record.offsets.length > 1) findings.add('duplicate', () => describe(name, record));
    }
  }
  const exercised = { records };
  return verdictOf(
    findings.of('duplicate'),
    exercised,
    records === 0 ? 'no record was sent with success or polled' : undefined,
  );
}

function describe(
  partition: string,
  { value, sends: [send], offsets }: RecordHistory,
): { readonly message: string; readonly operations: readonly number[] } {
  const places = offsets.map(({ offset }) => offset).sort((a, b) => a - b);
  const source = send === undefined ? '' : `, sent once by ${describeInvocation(send.operation)},`;
  const involved = [send, ...offsets].flatMap((mention) => mention?.operation ?? []);
  return {
    message: `${showValue(value)}${source} stands at offsets ${places.join(' and ')} of ${partition}.`,
    operations: [...new Set(involved)].flatMap((operation) => indicesOf(operation)),
  };
}
