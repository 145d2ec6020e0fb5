import { canonicalText } from '../../../history/canonical.ts';
import type { Row, RowChange } from '../../atomicity/checker/trial.ts';
import type { StoreCapabilities } from './capabilities.ts';

/** The saved data of a store. Calls must not overlap. */
export interface Snapshot {
  readonly capabilities: Partial<StoreCapabilities>;
  /** Restores the saved data, and returns the changes that were undone. Redis skips keys for which `isKept` is true. */
  restore(isKept?: (key: string) => boolean): Promise<readonly RowChange[]>;
}

/** An SQL table's (or partition's) rows at two points in time. Rows that are in both may be omitted. */
export interface TableVersions {
  readonly table: string;
  /** Set only if another schema has a table with the same name. */
  readonly schema: string | null;
  /** See `RowChange.fullName`. */
  readonly fullName?: string | null;
  readonly key: readonly string[];
  readonly old: readonly Row[] | null;
  readonly now: readonly Row[] | null;
}

/**
 * Diffs SQL tables. Calls refer to tables without their schema, so tables with the same name get an extra `(schema)`
 * column.
 */
export function compareTables(tables: readonly TableVersions[]): readonly RowChange[] {
  return [...Map.groupBy(tables, ({ schema, table }) => `${schema}.${table}`).values()].flatMap((partitions) => {
    const { table, schema, fullName, key } = partitions[0]!;
    const place = schema === null ? {} : { '(schema)': schema };
    const rows = (version: 'old' | 'now'): readonly Row[] =>
      partitions.flatMap((partition) => partition[version] ?? []).map((row) => ({ ...place, ...row }));
    const changes = changesOfTable(
      table,
      key.length === 0 ? key : [...Object.keys(place), ...key],
      rows('old'),
      rows('now'),
    );
    return fullName ? changes.map((change) => ({ ...change, fullName })) : changes;
  });
}

/** Compares two versions of a table. Without a key, an update appears as a deletion and an insert. */
export function changesOfTable(
  table: string,
  key: readonly string[],
  old: readonly Row[],
  now: readonly Row[],
): readonly RowChange[] {
  const identify = (row: Row): string => canonicalText(key.length === 0 ? row : key.map((column) => row[column]));
  const left = new Map([...Map.groupBy(old, identify)].map(([identity, rows]) => [identity, [...rows]]));
  const changed = now.flatMap((after) => {
    const before = left.get(identify(after))?.pop() ?? null;
    return canonicalText(before) === canonicalText(after) ? [] : [{ table, key, before, after }];
  });
  return [...changed, ...[...left.values()].flat().map((before) => ({ table, key, before, after: null }))];
}

/** Describes the coverage gap left by a table created after the snapshot, which is neither compared nor restored. */
export function describeNewTable(table: string): string {
  return `the table ${table} was created during the experiments; make sure that it is created during "setup"`;
}
