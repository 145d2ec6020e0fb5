import { identityOf } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { resultOf } from '../core/operations/values.ts';
import type { Verdict } from '../core/verdict.ts';

/** The result of a read: its key, and what it found for each subkey, from the last to the first. */
export type SubkeyRead = readonly [key: unknown, found: readonly unknown[]];

/**
 * Jepsen's `sequential` workload, from its tests of CockroachDB and TiDB. A `write` inserts the subkeys of a key in
 * order, each in its own transaction, and a `read` looks for them in reverse. So once a read has found one, it must find
 * the rest. Reads may be stale, and a write that failed may have inserted some subkeys. O(n).
 */
export const SEQUENTIAL: Guarantee = {
  name: 'sequential',
  promise: "A client that has seen a write also sees the earlier writes of that write's client.",
  evidence: 'black-box',
  fields: ['final?'],
  isPrefixClosed: true,
  anomalies: {
    'missed-earlier-write': 'A read found a subkey, and then missed one that had been written before it.',
    'thin-air': 'A read found a subkey that nobody had written.',
  },
  check: checkSequential,
};

function checkSequential(history: History): Verdict {
  const writes = Map.groupBy(history.of('write'), ({ invoke }) => identityOf(invoke.value));
  const reads = history.of('read').filter(({ outcome }) => outcome === 'ok');
  const findings = new Findings();
  let orderedReads = 0;
  for (const read of reads) {
    const [key, found] = resultOf(read).value as SubkeyRead;
    const first = found.findIndex((subkey) => subkey !== null);
    if (first < 0) continue;
    if (first < found.length - 1) orderedReads++;
    const seen = sentence`${read} found ${cite.literal(found[first])}`;
    const [write] = writes.get(identityOf(key)) ?? [];
    if (found.includes(null, first))
      findings.add(
        'missed-earlier-write',
        () => sentence`${seen}, and then missed a subkey that was written before it.`,
      );
    else if (write === undefined || startOf(write) > endOf(read))
      findings.add('thin-air', () => sentence`${seen}, but no write of key ${cite.key(key)} had begun.`);
  }
  const untested = orderedReads === 0 ? 'no read found a subkey and then looked for an earlier one' : undefined;
  return findings.verdict({ keys: writes.size, reads: reads.length, orderedReads }, untested);
}
