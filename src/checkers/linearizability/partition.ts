import { type Columns, ColumnsBuilder } from '../../history/columns.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { FAIL, INFO, INVOKE, OK } from '../../history/operation.ts';
import { findInvalidValue, hasUncheckedResult, missingKey } from '../core/operations/signatures.ts';
import { INDEPENDENT_HINT, looksIndependent, notInSpec, refuseVersions } from './advice.ts';
import { type CallTable, NEVER, sliceCalls, UNKNOWN } from './call-table.ts';
import type { Spec } from './spec.ts';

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
  const starts = startsOf(columns, codes);
  const calls = emptyTable(starts.at(-1)!);
  const next = starts.slice();
  let ok = 0;
  let fail = 0;
  let info = 0;
  for (let position = 0; position < columns.length; position++) {
    if (columns.type[position] !== INVOKE || columns.process[position]! < 0) continue;
    const code = codes[columns.f[position]!]!;
    if (code < 0) {
      if (only?.includes(columns.fNames[columns.f[position]!]!) === false) continue;
      throw notInSpec(columns, position, spec);
    }
    const completion = columns.pair[position]!;
    const outcome = completion < 0 ? INFO : columns.type[completion]!;
    if (outcome === FAIL) {
      fail++;
      continue;
    }
    if (outcome === OK) ok++;
    else info++;
    const row = next[columns.key[position]! + 1]!++;
    calls.f[row] = code;
    calls.argument[row] = columns.value[position]!;
    calls.result[row] = outcome === OK ? columns.value[completion]! : UNKNOWN;
    calls.call[row] = position;
    calls.ret[row] = outcome === OK ? completion : NEVER;
  }
  const partitions: Partition[] = [];
  for (let key = -1; key < columns.keys.length; key++) {
    const start = starts[key + 1]!;
    const end = next[key + 1]!;
    if (end > start) partitions.push({ key, calls: sliceCalls(calls, start, end) });
  }
  refuseVersions(columns, spec);
  if (partitions.length > 1 && partitions[0]!.key < 0) throw missingKey(partitions[0]!.calls.call[0]!);
  return { partitions, ok, fail, info, unchecked: validate(columns, partitions, spec) };
}

/**
 * Computes the row at which each key's calls start in the shared call table. Index 0 is for calls without a key. Rows
 * are also reserved for failed calls, and stay unused.
 */
function startsOf(columns: Columns, codes: readonly number[]): Int32Array {
  const starts = new Int32Array(columns.keys.length + 2);
  // A history without keys has a single object, so skip the counting and reserve one row per entry.
  if (columns.keys.length === 0) return starts.fill(columns.length, 1);
  for (let position = 0; position < columns.length; position++)
    if (columns.type[position] === INVOKE && columns.process[position]! >= 0 && codes[columns.f[position]!]! >= 0)
      starts[columns.key[position]! + 2]!++;
  for (let key = 1; key < starts.length; key++) starts[key]! += starts[key - 1]!;
  return starts;
}

function emptyTable(length: number): CallTable {
  return {
    length,
    f: new Uint8Array(length),
    argument: new Int32Array(length),
    result: new Int32Array(length),
    call: new Int32Array(length),
    ret: new Int32Array(length),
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
      const f = spec.operations[calls.f[row]!]!;
      const argument = values[calls.argument[row]!];
      const result = calls.ret[row] === NEVER ? undefined : values[calls.result[row]!];
      if (hasUncheckedResult(spec, f, argument, result)) unchecked.add(f);
      const invalid = findInvalidValue(spec, f, argument, result);
      if (invalid === undefined) continue;
      const position = (invalid.part === 'argument' ? calls.call : calls.ret)[row]!;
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
  const { repeating } = spec;
  const names = Object.keys(repeating ?? {}).filter((name) => columns.fNames.includes(name));
  if (names.length === 0) return undefined;
  const { length, type, process, f, value, key, index, pair } = columns;
  const builder = new ColumnsBuilder();
  const rows: number[] = [];
  let clients = 0;
  /** The recorded process of each new client, for messages. */
  const owners: number[] = [];
  const numbers = new Map<number, number>();
  const push = (row: number, client: number, kind: number, name: string, given: unknown): void => {
    const object = key[row]! < 0 ? -1 : builder.keys.idOf(columns.keys[key[row]!]);
    const number = builder.processes.idOf(client);
    owners[number] = columns.clients[process[row]!]!;
    builder.pushRow(index[row]!, number, kind, builder.fs.idOf(name), builder.values.idOf(given), object);
    rows.push(row);
  };
  /**
   * For each pending drain, the synthetic clients that make its single calls. Those calls all complete when the drain
   * does.
   */
  const open = new Map<number, readonly number[]>();
  const max = type.reduce((sum, kind) => sum + (kind === INVOKE ? 1 : 0), 0);
  for (let row = 0; row < length; row++) {
    // Only clients make calls.
    if (process[row]! < 0) continue;
    const name = columns.fNames[f[row]!]!;
    const given = columns.values[value[row]!];
    if (!names.includes(name)) {
      let client = numbers.get(process[row]!);
      if (client === undefined) numbers.set(process[row]!, (client = clients++));
      push(row, client, type[row]!, name, given);
      continue;
    }
    const call = repeating![name]!;
    if (type[row] === INVOKE) {
      const end = pair[row]!;
      const outcome = end < 0 ? INFO : type[end]!;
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
    } else if (type[row] === OK) {
      const calls = open.get(pair[row]!) ?? [];
      [...(calls.length === 0 ? [] : listOf(columns, row)), null]
        .slice(0, calls.length)
        .forEach((item, at) => push(row, calls[at]!, OK, call, item));
    }
  }
  const errors = new Map(rows.flatMap((row, i) => (columns.errors.has(row) ? [[i, columns.errors.get(row)!]] : [])));
  return { columns: { ...builder.finish(), errors, clients: owners }, rows: Int32Array.from(rows) };
}

function listOf({ values, value }: Columns, row: number): readonly unknown[] {
  const items = values[value[row]!] ?? [];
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
  const isNull = (id: number, row: number): boolean => id === 0 && columns.type[row] === OK && isList[columns.f[row]!]!;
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
    values[id] === null && columns.type[row] === INVOKE && columns.process[row]! >= 0
      ? owners[columns.process[row]!]!
      : id,
  );
  return { ...columns, value, values };
}
