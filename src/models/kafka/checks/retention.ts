import { type History, type Operation, readFields } from 'capcheck/unstable/checkers';

/** A server's report that its log of a partition now starts at an offset. */
interface LogStart {
  readonly report: Operation;
  readonly partition: string;
  readonly start: number;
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
