import type { Row, RowChange } from '../../checkers/atomicity/trial.ts';
import type { Call } from '../../history/call.ts';
import { canonicalText } from '../../history/canonical.ts';
import { groupBy } from '../../support/group-by.ts';

/** The tables that a call may touch, in lower case. A partition has the name of its root. */
export interface Footprint {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** Whether it may run code of the application in the server, such as a trigger, and so touch any other table. */
  readonly runsCode: boolean;
}

/** Writes that wait inside of a store. */
export interface Stall {
  /** Lets each waiting statement continue until its next stall point. */
  step(): Promise<unknown>;
  end(): Promise<unknown>;
}

/** A stall that can be limited to one statement. */
export interface StatementStall extends Stall {
  hasWaiter(): Promise<boolean>;
  /** Keeps the statement that waits now until `end`, and stalls no others. */
  admitOthers(): Promise<unknown>;
}

/** The saved data of a host that capcheck has started. Calls must not overlap. */
export interface Snapshot {
  /**
   * Returns how the data differs from the saved data, and undoes that. Sequences are never reset. Those in use are kept
   * apart, so that equal new ids mean the same row.
   */
  restore(): Promise<readonly RowChange[]>;
  /** The ranges of values that sequences handed out between the last `restore` and the one before. */
  takeDrawn?(): readonly (readonly [first: number, last: number])[];
  /** Whether some session waits for a lock of another one. A stall does not count. */
  hasLockWait?(): Promise<boolean>;
  /** Set for a substitute in which transactions cannot overlap. */
  readonly hasOneSession?: boolean;
  /** Makes all statements wait at each of their writes. */
  stallWrites?(): Promise<Stall>;
  /**
   * Makes statements wait at each stall point: after a changed row and, if the store can, before a write and before a commit.
   * A store with `stallWrites` lacks this if it has refused triggers.
   */
  stallStatement?(): Promise<StatementStall>;
  /** For a store that stalls only after changed rows: whether a call releases a lock before its last write is committed. */
  releasesLockEarly?(call: Call): boolean;
  /** Adds to the tables of a call those behind views, and those that foreign keys read or cascade to. */
  footprintOf?(call: Call): Footprint;
  /** The tables that have been created since, which are neither compared nor restored. */
  newTables?(): Promise<readonly string[]>;
}

/** Two versions of the rows of an SQL table, or of one of its partitions. Rows that are in both may be left out. */
export interface TableVersions {
  readonly table: string;
  /** Only if another schema has a table of this name. */
  readonly schema: string | null;
  readonly key: readonly string[];
  readonly old: readonly Row[] | null;
  readonly now: readonly Row[] | null;
}

/** Calls name tables without their schema, so that becomes a column. */
export function compareTables(tables: readonly TableVersions[]): readonly RowChange[] {
  return [...groupBy(tables, ({ schema, table }) => `${schema}.${table}`).values()].flatMap((partitions) => {
    const { table, schema, key } = partitions[0]!;
    const place = schema === null ? {} : { '(schema)': schema };
    const rows = (version: 'old' | 'now'): readonly Row[] =>
      partitions.flatMap((partition) => partition[version] ?? []).map((row) => ({ ...place, ...row }));
    return compareRows(table, key.length === 0 ? key : [...Object.keys(place), ...key], rows('old'), rows('now'));
  });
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
