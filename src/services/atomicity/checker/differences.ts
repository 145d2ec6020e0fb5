import CRC32 from 'crc-32';
import type { DifferenceKind } from './accept.ts';
import { areAlike, type Cell, isBlank, isTime } from './masks.ts';
import { cellAfter, isReplyTable, type MaskedRow } from './outcome.ts';
import { DAY } from './times.ts';

/** The longest chain of references to follow. */
const MAX_DEPTH = 3;

/** A single difference between a trial's outcome and a serial order's outcome. */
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
 * Compares two lists of rows. Returns no differences if they are equal up to renaming generated values.
 *
 * @param areTolerated references are compared only if this returns true, since other differences change them too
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

/** When an empty object gains a field, report only the field, so that accepting the field is enough. */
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

/** Pairs each new row with an equal row if possible, and otherwise with the most similar one. */
function compareValues(actual: readonly MaskedRow[], expected: readonly MaskedRow[]): readonly Difference[] {
  const groupOf = ({ identity, change }: MaskedRow): string => identity ?? change.table;
  const unmatched = new Map([...Map.groupBy(expected, groupOf)].map(([group, rows]) => [group, new Set(rows)]));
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

/** The row as it would be if the trial had not touched it. */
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
 * Many services delete and reinsert a whole set of rows, so treat a copy that only has a new id as the same row. If the
 * copy's timestamps differ too, they are reported as if an UPDATE had changed them.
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

/** The timestamps that differ between an old row and its new copy. Undefined unless one row is a copy of the other. */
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

/**
 * Extends each cell's shape with the other places where its generated values occur, and then with their neighbours
 * (colour refinement). As a result, it doesn't matter which request got the lower id, but it does matter which row a
 * child refers to. Rows without generated values are dropped.
 */
function withReferences(all: readonly MaskedRow[]): readonly MaskedRow[] {
  let rows: readonly MaskedRow[] = all.filter((row) => cellsOf(row).some(([, { generated }]) => generated.length > 0));
  for (let depth = 0; depth < MAX_DEPTH; depth++) {
    const places = Map.groupBy(rows.flatMap(placesIn), ({ value }) => value);
    const colours = new Map(
      [...places].map(([value, own]) => [value, CRC32.str(String(own.map(({ place }) => place).sort()))]),
    );
    const refine = (cell: Cell): Cell => {
      const own = cell.generated.map(({ value, slot }) => `${slot} ${colours.get(value)}`);
      return { ...cell, shape: cell.shape + String(own.sort()) };
    };
    rows = rows.map((row) => ({
      ...row,
      cells: new Map(cellsOf(row).map(([column, cell]) => [column, refine(cell)])),
    }));
    if (new Set(colours.values()).size === colours.size) break;
  }
  return rows;
}

function placesIn(row: MaskedRow): readonly { readonly value: string; readonly place: string }[] {
  const content = cellsOf(row).map(([column, cell]) => `${column} ${cell.shape} ${fixedTimesIn(cell).join()}`);
  const name = row.identity ?? CRC32.str(row.change.table + String(content.sort()));
  return cellsOf(row).flatMap(([column, { generated }]) =>
    generated.map(({ value, slot }) => ({ value, place: `${name} ${column} ${slot}` })),
  );
}

/** Dates may be all that tells two rows apart. Skips times within a day, which another trial may read as "now". */
function fixedTimesIn({ measures }: Cell): readonly string[] {
  return measures
    .filter(({ tolerance, low }) => tolerance === undefined && Math.abs(low) > DAY)
    .map(({ text }) => text);
}

function cellsOf({ cells }: MaskedRow): readonly (readonly [string, Cell])[] {
  return [...(cells ?? [])];
}

/** The row of a difference, from whichever outcome has it. */
export function rowOf({ actual, expected }: Difference): MaskedRow {
  return (actual ?? expected)!;
}

/** Whether a difference is only in a timestamp, which may be missing on one side. Future deadlines don't count. */
export function isInTimestamp({ column, actual, expected }: Difference): boolean {
  if (column === undefined) return false;
  const cells = [actual!, expected!].map((row) => cellAfter(row, column));
  return cells.some(isTime) && cells.every((cell) => isBlank(cell) || (isTime(cell) && cell.measures[0]!.low <= 0));
}

/** Keeps the differences in rows and effects, and drops differences in replies. */
export function inData(differences: readonly Difference[]): readonly Difference[] {
  return differences.filter(({ table }) => !isReplyTable(table));
}

/** The tables with differences, sorted. */
export function differingTables(differences: readonly Pick<Difference, 'table'>[]): readonly string[] {
  return [...new Set(differences.map(({ table }) => table))].sort();
}

/** Lists where the differences are: `table.column` for wrong values, and `table` otherwise. */
export function placesOf(differences: readonly Difference[]): readonly string[] {
  return [
    ...new Set(differences.map(({ table, column }) => (column === undefined ? table : `${table}.${column}`))),
  ].sort();
}
