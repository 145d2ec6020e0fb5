import type { History, Invocation } from '../../history/history.ts';
import { PartitionHistory, type ReportedOffset, type Sent } from './partition-history.ts';
import { type LogSteps, stepsOf } from './steps.ts';

/** Operations on partitions: sends, polls, and transactions of both, some of them aborted on purpose. */
const NAMES = ['send', 'poll', 'txn', 'abort', 'process'] as const;

/** An operation with the records that it sent or may have sent, and those that it polled successfully. */
export interface LogOperation extends LogSteps {
  readonly operation: Invocation;
}

/** All operations on partitions, in the order of their invocations. Unsuccessful polls have no records. */
export function readLogOperations(history: History): readonly LogOperation[] {
  return history.of(...NAMES).map((operation): LogOperation => {
    const { sends, polls } = stepsOf(operation);
    return { operation, sends, polls: operation.outcome === 'ok' ? polls : [] };
  });
}

/** Collects the histories of all partitions. O(records). */
export function readPartitions(history: History): ReadonlyMap<string, PartitionHistory> {
  const partitions = new Map<string, PartitionHistory>();
  const partitionOf = (name: string): PartitionHistory => {
    let partition = partitions.get(name);
    if (partition === undefined) partitions.set(name, (partition = new PartitionHistory()));
    return partition;
  };
  for (const { operation, sends, polls } of history.view(readLogOperations)) {
    for (const step of sends) partitionOf(step.partition).addSent(step, operation);
    for (const run of polls) partitionOf(run.partition).addPolled(run, operation);
  }
  return partitions;
}

/**
 * The acknowledged sends whose records operations of unknown outcome polled, each with one such poll. If that was committed, its
 * consumer rightly goes on behind them, and only a reading of the whole partition returns them again. An `abort` never commits.
 */
export function readPolledInDoubt(history: History): ReadonlyMap<Sent, ReportedOffset> {
  const partitions = history.view(readPartitions);
  const polled = new Map<Sent, ReportedOffset>();
  for (const { operation } of history.view(readLogOperations)) {
    if (operation.outcome !== 'info' || operation.invoke.f === 'abort') continue;
    for (const { partition, records } of stepsOf(operation).polls)
      for (const [offset, value] of records)
        for (const sent of partitions.get(partition)?.recordOf(value)?.sends ?? [])
          if (sent.offset === offset && sent.operation.outcome === 'ok') polled.set(sent, { offset, operation });
  }
  return polled;
}

/** The known offsets of a partition, sorted, and the rank of each. Offsets have gaps, ranks have none. */
export interface Places {
  readonly offsets: readonly number[];
  readonly placeOf: ReadonlyMap<number, number>;
}

export function placesOf({ at }: PartitionHistory): Places {
  const offsets = [...at.keys()].sort((a, b) => a - b);
  return { offsets, placeOf: new Map(offsets.map((offset, place) => [offset, place])) };
}
