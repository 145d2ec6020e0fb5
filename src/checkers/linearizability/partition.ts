import { type Columns, ColumnsBuilder } from '../../history/columns.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { FAIL, INFO, INVOKE, OK } from '../../history/operation.ts';
import { findInvalidValue, hasUncheckedResult, missingKey } from '../core/operations/signatures.ts';
import { INDEPENDENT_HINT, looksIndependent, notInSpec, refuseVersions } from './advice.ts';
import { CallTable, NEVER, UNKNOWN } from './call-table.ts';
import {
  counterpartOf,
  fIdAt,
  fNameAt,
  isClientInvocation,
  keyIdAt,
  outcomeOfCall,
  processAt,
  recordedIndexAt,
  recordedValueAt,
  typeAt,
  valueIdAt,
} from './events.ts';
import type { Call, Spec } from './spec.ts';

/** A subset of a history's objects, as a separate history for one thread. */
export interface HistoryPart {
  readonly columns: Columns;
  /** Maps each position in the part to its position in the whole history. */
  readonly rows: Int32Array;
}

/** The calls on one object. Linearizability is local, so each object is checked alone. */
export interface Partition {
  /** Index into the columns' `keys`, or -1 for a history of one object. */
  readonly key: number;
  readonly calls: CallTable;
}

/** A history's calls grouped by object, with a count of each outcome. */
interface Partitions {
  readonly partitions: readonly Partition[];
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** The operations with a result that the spec does not check. */
  readonly unchecked: readonly string[];
}

/**
 * Splits a history by key.
 * @param only the names of the operations to check. Other operations are skipped, and the spec need not know them.
 * @throws HistoryError for an operation that the spec does not know, or a value that it does not accept
 */
export function partitionCalls(columns: Columns, spec: Spec, only: readonly string[] | undefined): Partitions {
  const codes = columns.fNames.map((name) => {
    if (only !== undefined && !only.includes(name)) return -1;
    return spec.operations.indexOf(name);
  });
  const { ranges, length } = reserveRows(columns, codes);
  const calls = emptyTable(length);
  let ok = 0;
  let fail = 0;
  let info = 0;
  for (let position = 0; position < columns.length; position++) {
    if (!isClientInvocation(columns, position)) continue;
    const code = codes[fIdAt(columns, position)]!;
    if (code < 0) {
      if (only?.includes(fNameAt(columns, position)) === false) continue;
      throw notInSpec(columns, position, spec);
    }
    const completion = counterpartOf(columns, position);
    const outcome = outcomeOfCall(columns, position);
    if (outcome === FAIL) {
      fail++;
      continue;
    }
    if (outcome === OK) ok++;
    else info++;
    const row = ranges[keyIdAt(columns, position) + 1]!.end++;
    calls.f[row] = code;
    calls.argument[row] = valueIdAt(columns, position);
    calls.result[row] = outcome === OK ? valueIdAt(columns, completion) : UNKNOWN;
    calls.call[row] = position;
    calls.ret[row] = outcome === OK ? completion : NEVER;
  }
  const partitions = ranges
    .filter(({ start, end }) => end > start)
    .map(({ key, start, end }): Partition => ({ key, calls: calls.slice(start, end) }));
  refuseVersions(columns, spec);
  const keyless = partitions.find(({ key }) => key < 0);
  if (keyless !== undefined && partitions.length > 1) throw missingKey(keyless.calls.startOf(0));
  return { partitions, ok, fail, info, unchecked: validate(columns, partitions, spec) };
}

/** The rows of the shared call table that one key's calls have filled so far. */
interface KeyRange {
  readonly key: number;
  readonly start: number;
  end: number;
}

/**
 * Computes the row at which each key's calls start in the shared call table, and the table's length. Index 0 is for
 * calls without a key. Rows are also reserved for failed calls, and stay unused.
 */
function reserveRows(columns: Columns, codes: readonly number[]): { ranges: readonly KeyRange[]; length: number } {
  // A history without keys has a single object, so skip the counting and reserve one row per entry.
  if (columns.keys.length === 0) return { ranges: [{ key: -1, start: 0, end: 0 }], length: columns.length };
  const sizes = new Int32Array(columns.keys.length + 1);
  for (let position = 0; position < columns.length; position++)
    if (isClientInvocation(columns, position) && codes[fIdAt(columns, position)] !== -1)
      sizes[keyIdAt(columns, position) + 1]!++;
  const ranges: KeyRange[] = [];
  let length = 0;
  for (const size of sizes) {
    ranges.push({ key: ranges.length - 1, start: length, end: length });
    length += size;
  }
  return { ranges, length };
}

function emptyTable(length: number): CallTable {
  return new CallTable({
    f: new Uint8Array(length),
    argument: new Int32Array(length),
    result: new Int32Array(length),
    call: new Int32Array(length),
    ret: new Int32Array(length),
  });
}

/**
 * A row as the spec sees it.
 *
 * @param values the history's values, indexed by the numbers in `calls`
 */
export function callOfRow(calls: CallTable, row: number, spec: Spec, values: readonly unknown[]): Call {
  const known = calls.resultOf(row) !== UNKNOWN;
  return {
    f: spec.operations[calls.operationOf(row)]!,
    argument: values[calls.argumentOf(row)],
    result: known ? values[calls.resultOf(row)] : undefined,
    known,
  };
}

/**
 * Validates the values of all calls (see `Signatures`), and returns the operations with an unchecked result.
 *
 * @throws HistoryError for the first invalid value in the history
 */
function validate(columns: Columns, partitions: readonly Partition[], spec: Spec): readonly string[] {
  const { values } = columns;
  const unchecked = new Set<string>();
  let first: { readonly position: number; readonly problem: string } | undefined;
  for (const { calls } of partitions)
    for (let row = 0; row < calls.length; row++) {
      const { f, argument, result } = callOfRow(calls, row, spec, values);
      if (hasUncheckedResult(spec, f, argument, result)) unchecked.add(f);
      const invalid = findInvalidValue(spec, f, argument, result);
      if (invalid === undefined) continue;
      const position = invalid.part === 'argument' ? calls.startOf(row) : calls.endOf(row);
      if (position < (first?.position ?? Infinity)) first = { position, problem: invalid.problem };
    }
  if (first !== undefined) throw invalidAt(columns, first.position, first.problem, spec);
  return [...unchecked];
}

function invalidAt(columns: Columns, position: number, problem: string, { name }: Spec): HistoryError {
  const hint = looksIndependent(columns) && !problem.includes('--independent') ? `; ${INDEPENDENT_HINT}` : '';
  return new HistoryError(`${problem} (spec ${name})${hint}`, { operation: position, field: 'value' });
}

/**
 * Expands each repeating operation (see `Spec.repeating`) into single calls. For example, a `drain` that returned `[1,
 * 2]` becomes three `dequeue` calls that return 1, 2 and nothing. The calls are sequential if no other event happened
 * during the drain. Otherwise their timing is unknown, so each call spans the whole drain.
 * @returns undefined if the history has no repeating operation
 * @throws HistoryError if a repeating operation has an argument, or its result is not a list
 */
export function withoutDrains(columns: Columns, spec: Spec): HistoryPart | undefined {
  const { repeating = {} } = spec;
  const names = Object.keys(repeating).filter((name) => columns.fNames.includes(name));
  if (names.length === 0) return undefined;
  const builder = new ColumnsBuilder();
  const rows: number[] = [];
  let clients = 0;
  /** The recorded process of each new client, for messages. */
  const owners: number[] = [];
  const numbers = new Map<number, number>();
  const push = (row: number, client: number, kind: number, name: string, given: unknown): void => {
    const key = keyIdAt(columns, row);
    const object = key < 0 ? -1 : builder.keys.idOf(columns.keys[key]);
    const number = builder.processes.idOf(client);
    owners[number] = columns.clients[processAt(columns, row)]!;
    const index = recordedIndexAt(columns, row);
    builder.pushRow(index, number, kind, builder.fs.idOf(name), builder.values.idOf(given), object);
    rows.push(row);
  };
  /**
   * For each pending drain, the synthetic clients that make its single calls. Those calls all complete when the drain
   * does.
   */
  const open = new Map<number, readonly number[]>();
  const max = columns.type.reduce((sum, kind) => sum + (kind === INVOKE ? 1 : 0), 0);
  for (let row = 0; row < columns.length; row++) {
    const type = typeAt(columns, row);
    const process = processAt(columns, row);
    // Only clients make calls.
    if (process < 0) continue;
    const name = fNameAt(columns, row);
    const given = recordedValueAt(columns, row);
    if (!names.includes(name)) {
      let client = numbers.get(process);
      if (client === undefined) numbers.set(process, (client = clients++));
      push(row, client, type, name, given);
      continue;
    }
    const call = repeating[name]!;
    if (type === INVOKE) {
      const end = counterpartOf(columns, row);
      const outcome = outcomeOfCall(columns, row);
      const items = outcome === OK ? listOf(columns, end) : [];
      const invalid = findInvalidValue(spec, name, given, outcome === OK ? items : undefined);
      if (invalid !== undefined && outcome !== FAIL) throw invalidAt(columns, row, invalid.problem, spec);
      // A drain with an unknown outcome may have taken any number of items.
      const count = outcome === OK ? items.length + 1 : outcome === INFO ? max : 0;
      if (outcome === OK && end === row + 1) {
        for (const item of [...items, null]) {
          const client = clients++;
          push(row, client, INVOKE, call, null);
          push(end, client, OK, call, item);
        }
        continue;
      }
      const calls = Array.from({ length: count }, () => clients++);
      for (const client of calls) push(row, client, INVOKE, call, null);
      open.set(row, calls);
    } else if (type === OK) {
      const calls = open.get(counterpartOf(columns, row)) ?? [];
      const results = calls.length === 0 ? [] : [...listOf(columns, row), null];
      calls.forEach((client, at) => push(row, client, OK, call, results[at]));
    }
  }
  const errors = new Map(rows.flatMap((row, i) => (columns.errors.has(row) ? [[i, columns.errors.get(row)!]] : [])));
  return { columns: { ...builder.finish(), errors, clients: owners }, rows: Int32Array.from(rows) };
}

function listOf(columns: Columns, row: number): readonly unknown[] {
  const items = recordedValueAt(columns, row) ?? [];
  if (Array.isArray(items)) return items;
  throw new HistoryError(`invalid result ${show(items)}; expected a list of all removed items`, {
    operation: row,
    field: 'value',
  });
}

/** Fills in the values that a history may omit: a call's owner, and an empty list as a result. */
export function withDefaults(columns: Columns, spec: Spec): Columns {
  return withEmptyLists(withOwners(columns, spec), spec);
}

function withEmptyLists(columns: Columns, { shapes = {} }: Spec): Columns {
  const isList = columns.fNames.map((f) => shapes[f]?.result?.isList === true);
  const isNull = (id: number, row: number): boolean =>
    id === 0 && typeAt(columns, row) === OK && isList[fIdAt(columns, row)] === true;
  if (!isList.includes(true) || !columns.value.some(isNull)) return columns;
  const values = [...columns.values];
  const known = values.findIndex((value) => Array.isArray(value) && value.length === 0);
  const empty = known >= 0 ? known : values.push([]) - 1;
  return { ...columns, values, value: columns.value.map((id, row) => (isNull(id, row) ? empty : id)) };
}

/** For specs with `byProcess`: uses the process as the argument of calls without one. */
function withOwners(columns: Columns, { byProcess }: Spec): Columns {
  if (byProcess !== true) return columns;
  const values = [...columns.values];
  const owners = columns.clients.map((client) => {
    const name = `process ${client}`;
    const known = values.indexOf(name);
    return known >= 0 ? known : values.push(name) - 1;
  });
  const value = columns.value.map((id, row) =>
    values[id] === null && isClientInvocation(columns, row) ? owners[processAt(columns, row)]! : id,
  );
  return { ...columns, value, values };
}
