import { sameValue } from '../../history/canonical.ts';
import type { Row } from './experiment.ts';
import type { MaskedChange, State } from './state.ts';

/** A row in which the final states of two trials differ. Generated values have placeholders. */
export interface Difference {
  readonly table: string;
  /** See `MaskedChange`. */
  readonly identity: string | undefined;
  /** The columns that identify the row. */
  readonly key: readonly string[];
  /** The whole row in each state; null if it does not exist there. */
  readonly actual: Row | null;
  readonly expected: Row | null;
  /** Empty unless it exists in both. */
  readonly columns: readonly string[];
}

/** Empty exactly if the states are equal. New rows are paired with the most similar ones. */
export function differencesOf(actual: State, expected: State): readonly Difference[] {
  // Any other difference changes the names of ids too, which would only distract from it.
  const plain = compare(actual.rows, expected.rows);
  return plain.length > 0 ? plain : compare(actual.linked, expected.linked);
}

/** The row after a change; null if it was deleted. */
export function rowAfter({ change, values }: MaskedChange): Row | null {
  return values && { ...change.before, ...values };
}

function compare(actual: readonly MaskedChange[], expected: readonly MaskedChange[]): readonly Difference[] {
  const missing = without(expected, actual);
  const found = without(actual, expected).map((row) => {
    const distance = (other: MaskedChange): number => differenceOf(row, other).columns.length;
    const [twin] = missing
      .filter(({ change, identity }) => change.table === row.change.table && identity === row.identity)
      .sort((a, b) => distance(a) - distance(b));
    if (twin !== undefined) missing.splice(missing.indexOf(twin), 1);
    return differenceOf(row, twin);
  });
  return [...found, ...missing.map((row) => differenceOf(undefined, row))];
}

function differenceOf(one: MaskedChange | undefined, other: MaskedChange | undefined): Difference {
  const { change, identity } = (one ?? other)!;
  const actual = one === undefined ? change.before : rowAfter(one);
  const expected = other === undefined ? change.before : rowAfter(other);
  const columns =
    actual && expected
      ? Object.keys({ ...actual, ...expected }).filter((column) => !sameValue(actual[column], expected[column]))
      : [];
  return { table: change.table, identity, key: change.key, actual, expected, columns };
}

/** The difference of two multisets. */
function without(rows: readonly MaskedChange[], removed: readonly MaskedChange[]): MaskedChange[] {
  const counts = new Map<string, number>();
  for (const { text } of removed) counts.set(text, (counts.get(text) ?? 0) + 1);
  return rows.filter(({ text }) => {
    const count = counts.get(text) ?? 0;
    counts.set(text, count - 1);
    return count <= 0;
  });
}

/** The tables with differences, sorted. */
export function tablesOf(differences: readonly Pick<Difference, 'table'>[]): readonly string[] {
  return [...new Set(differences.map(({ table }) => table))].sort();
}

/** Each differing column as `table.column`, and each table with a missing or extra row. */
export function placesOf(differences: readonly Difference[]): readonly string[] {
  const places = differences.flatMap(({ table, columns }) =>
    columns.length === 0 ? [table] : columns.map((column) => `${table}.${column}`),
  );
  return [...new Set(places)].sort();
}
