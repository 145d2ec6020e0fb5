import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readPartitions } from './log-history.ts';
import type { RecordHistory, Sent, ReportedOffset } from './partition-history.ts';

export const NO_PHANTOM_RECORD: Guarantee = {
  name: 'no-phantom-record',
  promise: 'Consumers read only records that a producer sent, and none whose send failed.',
  anomalies: {
    'phantom-record': 'A record was read that nobody sent.',
    G1a: 'A transaction read what a failed transaction had written.',
  },
  check: checkNoPhantomRecord,
};

/**
 * Checks that each polled record was sent to that partition by an operation that began before the poll completed
 * (otherwise: phantom-record) and did not fail (otherwise: G1a, as in Jepsen). O(records).
 */
export function checkNoPhantomRecord(history: History): Verdict {
  const findings = new Findings();
  let polled = 0;
  for (const [name, partition] of history.view(readPartitions)) {
    polled += partition.polled;
    for (const record of partition.records) {
      const { value, firstPoll } = record;
      if (firstPoll === undefined) continue;
      const sender = senderOf(record, firstPoll);
      if (sender !== undefined && sender.operation.outcome !== 'fail') continue;
      const { operation, offset } = firstPoll;
      const found = `${describeInvocation(operation)} found ${showValue(value)} at offset ${offset} of ${name}`;
      if (sender === undefined)
        findings.add('phantom-record', () => ({
          message: `${found}, which nobody had asked to send.`,
          operations: indicesOf(operation),
        }));
      else
        findings.add('G1a', () => ({
          message: `${found}, although ${describeInvocation(sender.operation)} had failed and so never sent it.`,
          operations: indicesOf(sender.operation, operation),
        }));
    }
  }
  if (polled === 0) return { verdict: 'vacuous', exercised: { polled }, reason: 'no poll found a record' };
  return verdictOf([...findings.of('phantom-record'), ...findings.of('G1a')], { polled });
}

/**
 * The send that explains a polled record: among those that began before the poll completed, the first that did not
 * fail, or else the first.
 */
function senderOf({ sends }: RecordHistory, { operation: { completion } }: ReportedOffset): Sent | undefined {
  const before = sends.filter(({ operation }) => operation.invoke.index < (completion?.index ?? Infinity));
  return before.find(({ operation }) => operation.outcome !== 'fail') ?? before[0];
}
