import { identityOf } from '../../history/canonical.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import type { Anomaly } from '../core/verdict.ts';
import { describeGap } from '../isolation/describe.ts';
import { type Access, introduce, name, type TimestampedOperation } from './timestamped.ts';

/**
 * Finds strong reads that visibly missed a write: the write was acknowledged before the read began, yet the read has a
 * lower timestamp and doesn't return it. These are also reported as `stale-order`, so the verdict is the same, but a
 * stale read is more convincing evidence. O(n log n).
 * @param operations in invocation order
 */
export function findStaleReads(operations: readonly TimestampedOperation[]): readonly Anomaly[] {
  const findings = new Findings();
  const completed = operations.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.completedAt - b.completedAt);
  const newest = new Map<unknown, { readonly by: TimestampedOperation; readonly write: Access }>();
  let next = 0;
  for (const reader of operations.filter(({ kind }) => kind === 'strong-read')) {
    while (completed[next]!.completedAt < reader.invokedAt) {
      const by = completed[next++]!;
      for (const write of by.kind === 'read-write' ? by.accesses : []) {
        const key = identityOf(write[1]);
        const highest = newest.get(key)?.by.timestamp ?? -Infinity;
        if (write[0] !== 'r' && by.timestamp >= highest) newest.set(key, { by, write });
      }
    }
    for (const [, key, value] of reader.accesses) {
      const missed = newest.get(identityOf(key));
      if (missed === undefined || missed.by.timestamp <= reader.timestamp || shows(value, missed.write)) continue;
      const { by, write } = missed;
      findings.add(by.invoke.process === reader.invoke.process ? 'missed-own-write' : 'stale-read', () => {
        const verb = write[0] === 'append' ? sentence`appended` : sentence`wrote`;
        return sentence`${introduce(by)} ${verb} ${cite.literal(write[2])} to key ${cite.key(key)}, and was acknowledged${describeGap(by.completion!, reader.invoke)} before ${introduce(reader)} began. Yet ${name(reader)} read key ${cite.key(key)} as ${cite.literal(value)}`;
      });
    }
  }
  // List `stale-read` first. Missing another client's commit is specific to external consistency, whereas missing one's
  // own write already breaks session guarantees.
  return findings.all().toSorted((a, b) => Number(b.kind === 'stale-read') - Number(a.kind === 'stale-read'));
}

function shows(result: unknown, [f, , written]: Access): boolean {
  const values: readonly unknown[] = f === 'append' && Array.isArray(result) ? result : [result];
  return values.some((value) => identityOf(value) === identityOf(written));
}
