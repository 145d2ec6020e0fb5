import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { identityOf } from '../../history/canonical.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readFinalPolls } from './final-polls.ts';
import { readLogOperations, readPartitions, readPolledInDoubt } from './log-history.ts';
import type { PartitionHistory, ReportedOffset } from './partition-history.ts';
import { Retention } from './retention.ts';

export const EXACTLY_ONCE_PROCESSING: Guarantee = {
  name: 'exactly-once-processing',
  promise: 'Every record that is consumed has exactly one result.',
  anomalies: {
    'processed-twice': 'One record was processed twice: it has two results.',
    unprocessed: 'A record was passed over: it has no result, although its reader went on behind it.',
  },
  check: checkExactlyOnceProcessing,
};

/** A result record that was polled or acknowledged, with the operation that did so. */
interface Result {
  readonly partition: string;
  readonly offset: number;
  readonly value: unknown;
  readonly operation: Invocation;
}

/**
 * Checks exactly-once processing (consume, transform, produce). `process` operations poll records and send one result
 * for each: a value `{ of, by }` that names its source. No source may have two results (processed-twice). In each
 * partition, every record up to the last successfully processed one must have a result (unprocessed), provided that the
 * results were read to the end and retention cannot have removed the source before. O(records).
 */
export function checkExactlyOnceProcessing(history: History): Verdict {
  const findings = new Findings();
  const partitions = history.view(readPartitions);
  const results = readResults(partitions, findings);
  const polledInDoubt = history.view(readPolledInDoubt);
  const finalPolls = readFinalPolls(history);
  const retention = Retention.of(history);
  const targets = [...partitions].filter(([, partition]) => hasResults(partition)).map(([name]) => name);
  const readAt = targets.reduce((at, name) => Math.min(at, finalPolls.get(name) ?? -1), Infinity);
  const wasRead = targets.length > 0 && readAt >= 0;
  // A transaction of unknown outcome may have written a result after the last reading, unless others had gone on behind it by then.
  const hasUnknown = history.of('process').some(({ outcome }) => outcome === 'info');
  const settled = readProgress(history, hasUnknown ? readAt : Infinity);
  let sources = 0;
  let removed = 0;
  for (const [name, last] of readProgress(history, Infinity)) {
    const partition = partitions.get(name);
    if (partition === undefined) continue;
    const floor = retention.floorOf(name, last.operation.completion?.index);
    for (const { value, identity, sends, firstPoll } of partition.records) {
      // A poll of unknown outcome counts: if it was committed there is a result, and if not, nobody may go on behind it.
      const poll = firstPoll ?? sends.map((sent) => polledInDoubt.get(sent)).find((found) => found !== undefined);
      if (poll === undefined || poll.offset > last.offset) continue;
      sources++;
      if (!wasRead || results.has(identity) || poll.offset > (settled.get(name)?.offset ?? -1)) continue;
      if (poll.offset < floor) {
        removed++;
        continue;
      }
      findings.add('unprocessed', () => ({
        message: `${showValue(value)} at offset ${poll.offset} of ${name} has no result, although ${describeInvocation(last.operation)} went on to offset ${last.offset}.`,
        operations: indicesOf(poll.operation, last.operation),
      }));
    }
  }
  const exercised = { sources, results: results.size, removed };
  return verdictOf(
    [...findings.of('processed-twice'), ...findings.of('unprocessed')],
    exercised,
    sources === 0 ? 'no record was processed' : undefined,
  );
}

/** The first result of each source. Reports further results at other offsets. */
function readResults(
  partitions: ReadonlyMap<string, PartitionHistory>,
  findings: Findings,
): ReadonlyMap<unknown, Result> {
  const results = new Map<unknown, Result>();
  for (const [partition, { records }] of partitions)
    for (const { value, offsets } of records) {
      const source = sourceOf(value);
      if (source === undefined) continue;
      for (const { offset, operation } of offsets) {
        const known = results.get(source.of);
        if (known === undefined) results.set(source.of, { partition, offset, value, operation });
        else
          findings.add('processed-twice', () => ({
            message: `${showValue(source.of)} has two results: at offset ${known.offset} of ${known.partition}, and at offset ${offset} of ${partition}.`,
            operations: indicesOf(known.operation, operation),
          }));
      }
    }
  return results;
}

/**
 * Whether the partition contains results, or some were sent to it. Only such partitions can show that a result is
 * missing.
 */
function hasResults({ records }: PartitionHistory): boolean {
  return records.some(({ value }) => sourceOf(value) !== undefined);
}

/** The source record of a result; undefined for other records. */
function sourceOf(value: unknown): { readonly of: unknown } | undefined {
  if (typeof value !== 'object' || value === null || !('of' in value) || !('by' in value)) return undefined;
  return { of: identityOf(value.of) };
}

/** The last successfully processed record of each partition, before an index of the history. */
function readProgress(history: History, before: number): ReadonlyMap<string, ReportedOffset> {
  const last = new Map<string, ReportedOffset>();
  for (const { operation, polls } of history.view(readLogOperations)) {
    if (operation.invoke.f !== 'process' || (operation.completion?.index ?? Infinity) > before) continue;
    for (const { partition, records } of polls)
      for (const [offset] of records)
        if (offset > (last.get(partition)?.offset ?? -1)) last.set(partition, { offset, operation });
  }
  return last;
}
