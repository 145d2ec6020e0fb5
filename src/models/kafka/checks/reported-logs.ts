import { groupBy, type History, isFields, type Operation, readFields } from 'capcheck/unstable/checkers';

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
  return groupBy(logs, ({ partition }) => partition);
}

/** The offset after the last committed record. */
export function endOf({ start, records }: ReportedLog): number {
  return start + records.length;
}
