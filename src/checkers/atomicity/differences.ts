import { groupBy } from '../../support/group-by.ts';
import type { DifferenceKind } from './accept.ts';
import { areAlike, isBlank, isTime } from './masks.ts';
import { cellAfter, isReplyTable, type MaskedRow } from './outcome.ts';
import { withReferences } from './references.ts';

/** One way in which the outcome of a trial differs from that of a serial order. */
export interface Difference {
  readonly table: string;
  /** Set for a `wrong-value`. */
  readonly column?: string;
  readonly damage: DifferenceKind;
  /** The row in each outcome; undefined if it does not exist there. */
  readonly actual: MaskedRow | undefined;
  readonly expected: MaskedRow | undefined;
}

/**
 * Empty exactly if two lists of rows are equal up to a renaming of generated values.
 *
 * @param areTolerated any other difference changes the references too, which are then not compared
 */
export function compareRows(
  actual: readonly MaskedRow[],
  expected: readonly MaskedRow[],
  areTolerated: (differences: readonly Difference[]) => boolean = ({ length }) => length === 0,
): readonly Difference[] {
  const found = compareValues(actual, expected);
  const differences = withoutRewrites(found).filter((one) => !isImplied(one, found));
  if (!areTolerated(differences)) return differences;
  const linked = (rows: readonly MaskedRow[]): readonly MaskedRow[] => withReferences(without(rows, found));
  return [...differences, ...compareValues(linked(actual), linked(expected))];
}

/** An empty object that gains a field differs only in that field, so that accepting the field is enough. */
function isImplied({ column, actual, expected }: Difference, all: readonly Difference[]): boolean {
  if (column === undefined || ![actual!, expected!].every((row) => isBlank(cellAfter(row, column)))) return false;
  return all.some((other) => other.actual === actual && other.column?.startsWith(`${column}.`));
}

/** Leaves out the columns with differences, and the tables with missing or extra rows. */
function without(rows: readonly MaskedRow[], differences: readonly Difference[]): readonly MaskedRow[] {
  if (differences.length === 0) return rows;
  const places = new Set(placesOf(differences));
  return rows.flatMap((row) => {
    const { table } = row.change;
    if (places.has(table) || row.cells === null) return [];
    return [{ ...row, cells: new Map([...row.cells].filter(([column]) => !places.has(`${table}.${column}`))) }];
  });
}

/** New rows are paired with equal ones, and the rest with the most similar ones. */
function compareValues(actual: readonly MaskedRow[], expected: readonly MaskedRow[]): readonly Difference[] {
  const groupOf = ({ identity, change }: MaskedRow): string => identity ?? change.table;
  const unmatched = new Map([...groupBy(expected, groupOf)].map(([group, rows]) => [group, new Set(rows)]));
  const rest = actual.filter((row) => {
    const twins = unmatched.get(groupOf(row)) ?? new Set();
    for (const twin of twins) if (comparePair(row, twin).length === 0) return !twins.delete(twin);
    return true;
  });
  const found = rest.flatMap((row) => {
    const twins = unmatched.get(groupOf(row)) ?? new Set();
    const [nearest] = [...twins].sort((a, b) => comparePair(row, a).length - comparePair(row, b).length);
    if (nearest !== undefined) twins.delete(nearest);
    return comparePair(row, nearest ?? unchanged(row));
  });
  const missing = [...unmatched.values()].flatMap((rows) => [...rows]);
  return [...found, ...missing.flatMap((row) => comparePair(unchanged(row), row))];
}

/** A row as a trial leaves it that does not touch it. */
export function unchanged(row: MaskedRow): MaskedRow {
  return { ...row, cells: row.change.before && new Map() };
}

function comparePair(actual: MaskedRow, expected: MaskedRow): readonly Difference[] {
  const { table } = actual.change;
  if (actual.cells === null)
    return expected.cells === null ? [] : [{ table, damage: 'missing-row', actual: undefined, expected }];
  if (expected.cells === null) return [{ table, damage: 'extra-row', actual, expected: undefined }];
  return compareColumns(actual, expected, [...actual.cells.keys(), ...expected.cells.keys()]);
}

function compareColumns(actual: MaskedRow, expected: MaskedRow, columns: readonly string[]): readonly Difference[] {
  const { table } = actual.change;
  return [...new Set(columns)]
    .filter((column) => !areAlike(cellAfter(actual, column), cellAfter(expected, column)))
    .map((column) => ({ table, column, damage: 'wrong-value', actual, expected }));
}

/**
 * Many services replace a set of rows whole. An old row equals a copy that only has a new id. If the copy also has other
 * times, those are reported as they would be after an UPDATE.
 */
function withoutRewrites(differences: readonly Difference[]): readonly Difference[] {
  const rest = new Set(differences);
  const extra = differences.filter(({ damage }) => damage === 'extra-row');
  const missing = differences.filter(({ damage }) => damage === 'missing-row');
  const pairs = extra.flatMap((one) =>
    missing.flatMap((other) => {
      const changes = compareCopies(one.actual!, other.expected!);
      return changes === undefined ? [] : [{ one, other, changes }];
    }),
  );
  for (const { one, other, changes } of pairs.sort((a, b) => a.changes.length - b.changes.length)) {
    if (!rest.has(one) || !rest.has(other)) continue;
    rest.delete(one);
    rest.delete(other);
    for (const change of changes) rest.add(change);
  }
  return [...rest];
}

/** The times that differ between an old row and its new copy, in either order. Undefined if the rows are not such a pair. */
function compareCopies(actual: MaskedRow, expected: MaskedRow): readonly Difference[] | undefined {
  const { table, key } = actual.change;
  const rows = [actual, expected];
  const copies = rows.filter(({ identity }) => identity === undefined);
  if (copies.length !== 1 || expected.change.table !== table) return undefined;
  const hasNewId = key.length === 1 && cellAfter(copies[0]!, key[0]!).generated.some(({ kind }) => kind !== 'text');
  const columns = rows.flatMap((row) => row.columns).filter((column) => !hasNewId || column !== key[0]);
  const changes = compareColumns(actual, expected, columns);
  return changes.every(({ column }) => rows.every((row) => isTime(cellAfter(row, column!)))) ? changes : undefined;
}

/** The row of a difference, from whichever outcome has it. */
export function rowOf({ actual, expected }: Difference): MaskedRow {
  return (actual ?? expected)!;
}

/** Whether both values are times that are no deadlines, or the lack of one. */
export function isInTimestamp({ column, actual, expected }: Difference): boolean {
  if (column === undefined) return false;
  const cells = [actual!, expected!].map((row) => cellAfter(row, column));
  return cells.some(isTime) && cells.every((cell) => isBlank(cell) || (isTime(cell) && cell.measures[0]!.low <= 0));
}

/** Those in rows and effects, as opposed to replies. */
export function inData(differences: readonly Difference[]): readonly Difference[] {
  return differences.filter(({ table }) => !isReplyTable(table));
}

/** The tables with differences, sorted. */
export function tablesOf(differences: readonly Pick<Difference, 'table'>[]): readonly string[] {
  return [...new Set(differences.map(({ table }) => table))].sort();
}

/** Each differing column as `table.column`, and each other table with a difference. */
export function placesOf(differences: readonly Difference[]): readonly string[] {
  return [
    ...new Set(differences.map(({ table, column }) => (column === undefined ? table : `${table}.${column}`))),
  ].sort();
}
