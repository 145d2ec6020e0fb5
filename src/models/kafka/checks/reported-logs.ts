import { type History, isFields, type Operation, phrase, readFields, shown } from 'capcheck/unstable/checkers';

/** The committed records of a partition, as a server reported them. `start` is the offset of the first one. */
export interface ReportedLog {
  readonly report: Operation;
  readonly partition: string;
  readonly start: number;
  readonly records: readonly unknown[];
}

const SHAPE = {
  partitions: (value: unknown): value is Record<string, readonly unknown[]> =>
    isFields(value) && Object.values(value).every(Array.isArray),
  starts: (value: unknown): value is Record<string, number> | undefined =>
    value === undefined || (isFields(value) && Object.values(value).every((start) => typeof start === 'number')),
};

/** A server's report that its log of a partition now starts at an offset. */
interface LogStart {
  readonly report: Operation;
  readonly partition: string;
  readonly start: number;
}

/** The last `replica-log` observation of each server, by partition. A log starts at offset 0 by default. */
export function readReportedLogs(history: History): ReadonlyMap<string, readonly ReportedLog[]> {
  const reports = new Map(history.observations('replica-log').map((report) => [report.process, report]));
  const logs = [...reports.values()].flatMap((report) => {
    const { partitions, starts } = readFields(report, SHAPE);
    return Object.entries(partitions).map(([partition, records]) => ({
      report,
      partition,
      start: starts?.[partition] ?? 0,
      records,
    }));
  });
  return Map.groupBy(logs, ({ partition }) => partition);
}

/** The offset after the last committed record. */
export function endOf({ start, records }: ReportedLog): number {
  return start + records.length;
}

/** Reads the `log-start` observations, which servers record just before retention removes records. */
export function readLogStarts(history: History): readonly LogStart[] {
  return history.observations('log-start').map((report) => {
    const { partition, start } = readFields(report, { partition: 'string', start: 'number' });
    return { report, partition, start };
  });
}

/**
 * Returns the highest log start offset reported before the given history index. Retention cannot have removed any
 * record at or above that offset.
 */
export function floorOf(history: History, partition: string, index: number): number {
  const floors = history.view(readFloors).get(partition);
  return floors?.findLast(({ report }) => report.index < index)?.start ?? 0;
}

function readFloors(history: History): ReadonlyMap<string, readonly LogStart[]> {
  const floors = new Map<string, LogStart[]>();
  for (const floor of history.view(readLogStarts)) {
    const earlier = floors.get(floor.partition);
    if (earlier === undefined) floors.set(floor.partition, [floor]);
    else if (floor.start > earlier.at(-1)!.start) earlier.push(floor);
  }
  return floors;
}

/**
 * Describes a log record as a noun phrase. Client records are quoted, and the brokers' internal records are described
 * in words.
 */
export function recordText(record: unknown): string {
  if (record === null || record === undefined) return 'an empty record';
  if (record === 'commit' || record === 'abort') return `the ${record} marker of a transaction`;
  if (!isFields(record)) return `record ${shown(record)}`;
  const { transactionalId, status, epoch, partition, next } = record;
  if (transactionalId !== undefined) return phrase`the state of ${transactionalId} (${status}, epoch ${epoch})`;
  return next === undefined ? shown(record) : phrase`the consumer offset ${next} of ${partition}`;
}
