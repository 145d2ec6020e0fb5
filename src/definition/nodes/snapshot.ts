import type { Row, RowChange } from '../../checkers/atomicity/experiment.ts';
import { canonicalText } from '../../history/canonical.ts';
import { groupBy } from '../../support/group-by.ts';

/** The saved data of a host that capcheck has started. Calls must not overlap. */
export interface Snapshot {
  /** Returns how the data differs from the saved data, and undoes that. Sequences keep their values. */
  restore(): Promise<readonly RowChange[]>;
  /** Whether some session waits for a lock. */
  hasLockWait?(): Promise<boolean>;
  /** The tables and views from which each view reads. */
  readonly views?: Readonly<Record<string, readonly string[]>>;
  /** The tables that have been created since, which are neither compared nor restored. */
  newTables?(): Promise<readonly string[]>;
}

/** Compares two versions of a table. Without a key, an update appears as a deletion and an insert. */
export function compareRows(
  table: string,
  key: readonly string[],
  old: readonly Row[],
  now: readonly Row[],
): readonly RowChange[] {
  const identify = (row: Row): string => canonicalText(key.length === 0 ? row : key.map((column) => row[column]));
  const left = new Map([...groupBy(old, identify)].map(([identity, rows]) => [identity, [...rows]]));
  const changed = now.flatMap((after) => {
    const before = left.get(identify(after))?.pop() ?? null;
    return canonicalText(before) === canonicalText(after) ? [] : [{ table, key, before, after }];
  });
  return [...changed, ...[...left.values()].flat().map((before) => ({ table, key, before, after: null }))];
}
