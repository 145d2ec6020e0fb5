import { addCounts } from '../core/counts.ts';
import type { Core } from './certificate.ts';
import type { Columns } from '../../history/columns.ts';
import { FAIL } from '../../history/operation.ts';
import { counterpartOf, fIdAt, keyIdAt, processAt, recordedIndexAt, typeAt, valueIdAt } from './events.ts';
import type { HistoryPart } from './partition.ts';
import type { LinearizabilityResult } from './result.ts';

/**
 * Splits a history by objects into at most `count` parts with similar numbers of operations. Deterministic on every
 * machine.
 */
export function partsOf(columns: Columns, count: number): readonly HistoryPart[] {
  // Object 0 is for events without a key.
  const objects = Array.from({ length: columns.keys.length + 1 }, () => ({ size: 0, part: 0 }));
  const objectAt = (row: number): { size: number; part: number } => objects[keyIdAt(columns, row) + 1]!;
  for (let row = 0; row < columns.length; row++) objectAt(row).size++;
  const loads = new Float64Array(count);
  for (const object of objects.toSorted((a, b) => b.size - a.size)) {
    const lightest = Math.min(...loads);
    object.part = loads.indexOf(lightest);
    loads[object.part] = lightest + object.size;
  }
  const parts = Array.from(loads, (load) => ({ rows: new Int32Array(load), length: 0 }));
  const moved = new Int32Array(columns.length);
  for (let row = 0; row < columns.length; row++) {
    const part = parts[objectAt(row).part]!;
    moved[row] = part.length;
    part.rows[part.length++] = row;
  }
  return parts.filter(({ length }) => length > 0).map(({ rows }) => partAt(columns, rows, moved));
}

/** @param moved position in the part of each position in the whole history */
function partAt(columns: Columns, rows: Int32Array, moved: Int32Array): HistoryPart {
  const { length } = rows;
  const values = new Renumbering(columns.values);
  const keys = new Renumbering(columns.keys);
  values.numberOf(0);
  const part = {
    type: new Uint8Array(length),
    process: new Int32Array(length),
    f: new Int32Array(length),
    value: new Int32Array(length),
    key: new Int32Array(length),
    index: new Float64Array(length),
    pair: new Int32Array(length),
  };
  const errors = new Map<number, readonly string[]>();
  for (let i = 0; i < length; i++) {
    const row = rows[i]!;
    const labels = typeAt(columns, row) === FAIL ? columns.errors.get(row) : undefined;
    if (labels !== undefined) errors.set(i, labels);
    part.type[i] = typeAt(columns, row);
    part.process[i] = processAt(columns, row);
    part.f[i] = fIdAt(columns, row);
    part.value[i] = values.numberOf(valueIdAt(columns, row));
    part.key[i] = keys.numberOf(keyIdAt(columns, row));
    part.index[i] = recordedIndexAt(columns, row);
    const counterpart = counterpartOf(columns, row);
    part.pair[i] = counterpart < 0 ? -1 : moved[counterpart]!;
  }
  const { clients, observers, fNames } = columns;
  return {
    rows,
    columns: { length, ...part, errors, clients, observers, fNames, values: values.items, keys: keys.items },
  };
}

/** Renumbers the items that a part uses, in the order of their first use. */
class Renumbering {
  readonly items: unknown[] = [];
  readonly #all: readonly unknown[];
  readonly #numbers: Int32Array;

  constructor(all: readonly unknown[]) {
    this.#all = all;
    this.#numbers = new Int32Array(all.length).fill(-1);
  }

  /** The item's new number. -1 is returned unchanged. */
  numberOf(id: number): number {
    if (id < 0) return -1;
    const known = this.#numbers[id]!;
    if (known >= 0) return known;
    return (this.#numbers[id] = this.items.push(this.#all[id]) - 1);
  }
}

/** Merges the findings on the parts of a history. */
export function joinFindings(
  parts: readonly HistoryPart[],
  found: readonly LinearizabilityResult[],
): LinearizabilityResult {
  return {
    exercised: addCounts(found.map(({ exercised }) => exercised)),
    fallbacks: new Set(found.flatMap(({ fallbacks }) => [...fallbacks])),
    canBreak: found.some(({ canBreak }) => canBreak),
    hasEffect: found.some(({ hasEffect }) => hasEffect),
    kinds: found.flatMap(({ kinds }) => kinds),
    leftOut: [...new Set(found.flatMap(({ leftOut }) => leftOut))],
    rejected: [...new Set(found.flatMap(({ rejected }) => rejected))],
    otherErrors: [...new Set(found.flatMap(({ otherErrors }) => otherErrors))],
    unchecked: [...new Set(found.flatMap(({ unchecked }) => unchecked))],
    orders: found.flatMap(({ orders }) => orders),
    violations: found.flatMap(({ violations }, part) =>
      violations.map(({ anomaly, core }) =>
        core === undefined ? { anomaly } : { anomaly, core: atRowsOf(core, parts[part]!.rows) },
      ),
    ),
    hints: [...new Set(found.flatMap(({ hints }) => hints))],
    warning: found.find(({ warning }) => warning !== undefined)?.warning,
    doubt: found.find(({ doubt }) => doubt !== undefined)?.doubt,
    undecided: found.flatMap(({ undecided }) => undecided),
  };
}

/** Translates a counterexample from positions in the part to positions in the whole history. */
function atRowsOf(core: Core, rows: Int32Array): Core {
  const inWhole = (position: number): number => rows[position]!;
  return {
    ...core,
    begin: core.begin < 0 ? core.begin : inWhole(core.begin),
    operations: core.operations.map((operation) => ({
      ...operation,
      call: inWhole(operation.call),
      ret: operation.ret === undefined ? undefined : inWhole(operation.ret),
    })),
  };
}
