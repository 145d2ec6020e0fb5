// The rows, effects and replies of a trial, with their values masked.
import { canonicalText, sameValue } from '../../../history/canonical.ts';
import { type Cell, type Generated, mask, type MaskOptions, showCell } from './masks.ts';
import { repliesOf, type Reply, type Row, type RowChange, type Trial } from './trial.ts';
import { flattenRow, leavesIn } from './values.ts';
import { MIN_VARIANTS, type Variation } from './variation.ts';

const REPLY = 'reply:';

/** A changed row, an effect, or the body of a reply. */
export interface MaskedRow {
  readonly change: RowChange;
  /** Identifies a reply, or a row that existed before the trial; undefined for a new row. */
  readonly identity: string | undefined;
  /** The columns that the trial set, changed or removed. Null for a deleted row. */
  readonly cells: ReadonlyMap<string, Cell> | null;
  /** All columns, before and after the change. */
  readonly columns: readonly string[];
  /** The value of a column before the trial. */
  old(column: string): Cell;
  /** Whether a column or JSON field exists after the trial. */
  has(column: string): boolean;
  /** The values within a column after the trial, by field. The items of a list share their fields, as in `items.price`. */
  fieldsIn(column: string): ReadonlyMap<string, readonly Cell[]>;
  /** Formats one of this trial's values for reports. */
  show(cell: Cell): string;
}

export interface TrialOutcome {
  readonly rows: readonly MaskedRow[];
  readonly replies: ReadonlyMap<Reply, MaskedRow>;
  /** The broken invariants, as rows of the tables `invariant:NAME` with the column `message`. */
  readonly invariants: readonly MaskedRow[];
}

/** Replies are compared like rows of the table `reply:OPERATION`. */
export function replyTableOf(operation: string): string {
  return REPLY + operation;
}

export function isReplyTable(table: string): boolean {
  return table.startsWith(REPLY);
}

/** The body of a failure often has a stack trace or a request id, so only its status is compared. */
function rowOf({ operation, outcome, status, body }: Reply): RowChange {
  return {
    table: replyTableOf(operation),
    key: [],
    before: null,
    after: outcome === 'ok' ? { status, body } : { status },
  };
}

export function outcomeOf(options: MaskOptions): TrialOutcome {
  const { trial } = options;
  const numbers = new Map<string, number>();
  const numberOf = ({ value }: Generated): number => numbers.get(value) ?? numbers.set(value, numbers.size + 1).size;
  const maskRow = (change: RowChange, identity: string | undefined): MaskedRow => {
    const before = flattenRow(change.before ?? unsetColumns(change), trial);
    const after = flattenRow(change.after ?? {}, trial);
    const columns = [...new Set([...before.keys(), ...after.keys()])];
    const cellOf = (column: string, isOld: boolean): Cell =>
      mask((isOld ? before : after).get(column), `${change.table}.${column}`, { ...options, isOld });
    const changed = columns.filter(
      (column) =>
        (before.get(column) === undefined) !== (after.get(column) === undefined) ||
        !sameValue(before.get(column), after.get(column)),
    );
    const cells = change.after && new Map(changed.map((column) => [column, cellOf(column, false)]));
    for (const cell of cells?.values() ?? []) cell.generated.forEach(numberOf);
    return {
      change,
      identity,
      cells,
      columns,
      old: (column) => cellOf(column, true),
      has(column) {
        const names = [...(this.cells?.has(column) ? after : before).keys()];
        return names.some((name) => `${name}.`.startsWith(`${column}.`));
      },
      fieldsIn(column) {
        const isOld = this.cells?.has(column) !== true;
        const leaves = leavesIn((isOld ? before : after).get(column), column, trial);
        const cellsOf = (own: typeof leaves): readonly Cell[] =>
          own.map(({ path, value }) => mask(value, `${change.table}.${path}`, { ...options, isOld }));
        return new Map([...Map.groupBy(leaves, ({ path }) => path)].map(([path, own]) => [path, cellsOf(own)]));
      },
      show: (cell) => showCell(cell, numberOf),
    };
  };
  return {
    rows: trial.changes.map((change) => maskRow(change, identityOf(change))),
    replies: new Map(repliesOf(trial).map((reply) => [reply, maskRow(rowOf(reply), REPLY + reply.caller)])),
    invariants: Object.entries(trial.brokenInvariants ?? {}).map(([name, message]) =>
      maskRow({ table: `invariant:${name}`, key: [], before: null, after: { message } }, undefined),
    ),
  };
}

/** A table with a key has fixed columns, so NULL in a new row means that the trial stored nothing there. */
function unsetColumns({ key, after }: RowChange): Row {
  return Object.fromEntries(Object.entries(after ?? {}).filter(([, value]) => key.length > 0 && value === null));
}

function identityOf({ table, key, before }: RowChange): string | undefined {
  return before === null ? undefined : canonicalText([table, key.length > 0 ? key.map((one) => before[one]) : before]);
}

/** The value of a column after the trial. */
export function cellAfter(row: MaskedRow, column: string): Cell {
  return row.cells?.get(column) ?? row.old(column);
}

/** Learns which values vary by comparing a serial order's new run with its earlier runs. */
export function learnValues(variation: Variation, run: Trial, earlier: readonly Trial[]): void {
  variation.add(run, [...run.changes, ...repliesOf(run).map(rowOf)], earlier);
}

/** Learns which lists are unordered and which strings are opaque, from serial runs that differ even when masked. */
export function learnShapes(variation: Variation, runs: readonly Trial[]): void {
  const found: { kind: 'list' | 'text'; path: string; shapes: readonly string[]; trial: Trial }[] = [];
  for (const trial of runs)
    outcomeOf({ variation, trial, onShapes: (kind, path, shapes) => found.push({ kind, path, shapes, trial }) });
  for (const own of Map.groupBy(found, ({ kind, path }) => kind + path).values()) {
    const { kind, path } = own[0]!;
    const countVariants = (textOf: (shapes: readonly string[]) => string): number => {
      const byRun = [...Map.groupBy(own, ({ trial }) => trial).values()];
      return new Set(byRun.map((all) => String(all.map(({ shapes }) => textOf(shapes)).sort()))).size;
    };
    const variants = countVariants((shapes) => shapes.join());
    if (kind === 'text' && variants >= MIN_VARIANTS) variation.at(path).isOpaque = true;
    if (countVariants((shapes) => shapes.toSorted().join()) < variants) variation.at(path).isUnordered = true;
  }
}
