import { type CallTable, NEVER } from '../call-table.ts';
import type { MemoizedModel } from '../engine/memoized-model.ts';
import { Search } from '../engine/search.ts';
import type { Problem, Root } from '../engine/timeline.ts';
import type { FastOutcome } from '../fast/fast-checker.ts';

/** A call of a subhistory. */
export interface SubhistoryCall {
  /** Row in the object's table. */
  readonly row: number;
  readonly klass: number;
  readonly call: number;
  readonly ret: number;
  /** Whether it may never have taken effect although it returned. */
  readonly skippable: boolean;
}

/**
 * Some of the calls on an object, as a counterexample in the making. Invariant: if the whole history is linearizable, so is
 * every subhistory. So when one is not, the history is not.
 */
export interface Subhistory {
  readonly model: MemoizedModel;
  /** The possible configurations at the time `begin`; `done` are rows of pending calls that took effect before. */
  readonly roots: readonly Root[];
  /** The return at which the subhistory begins, as a position in the history; -1 for the start of the history. */
  readonly begin: number;
  /** Whether values were removed. */
  readonly lacksValues: boolean;
  /** If values were removed before `begin` was chosen: the numbers of those that stayed. */
  readonly valuesBefore?: readonly number[] | undefined;
  /** In the order of their invocations. */
  readonly calls: readonly SubhistoryCall[];
}

/**
 * The subhistory of all calls on an object.
 *
 * @param isRemoved leaves out values, by number, as `withoutValues` does, but without an object for each call
 */
export function subhistoryOf(
  model: MemoizedModel,
  table: CallTable,
  isRemoved?: (value: number) => boolean,
): Subhistory {
  const calls: SubhistoryCall[] = [];
  let lacksValues = false;
  // Some specs separate the values only once all calls are known.
  if (model.spec.valuesIn !== undefined) model.classesOf(table);
  for (let row = 0; row < table.length; row++) {
    const whole = model.callAt(table, row);
    const rest = isRemoved === undefined || model.separate === undefined ? whole : model.restOf(whole, isRemoved);
    lacksValues ||= rest !== whole;
    if (rest === undefined) continue;
    const klass = rest === whole ? model.classAt(table, row) : model.classOf(rest);
    calls.push({ row, klass, call: table.call[row]!, ret: table.ret[row]!, skippable: false });
  }
  return { model, roots: [{ state: model.initial, done: [] }], begin: -1, lacksValues, calls };
}

/** The question whether a subhistory is linearizable, for the search. */
export function problemOf({ model, roots, calls }: Subhistory): Problem {
  const positions = new Map(roots.some(({ done }) => done.length > 0) ? calls.map(({ row }, at) => [row, at]) : []);
  return {
    model,
    roots: roots.map(({ state, done }) => ({ state, done: done.flatMap((row) => positions.get(row) ?? []) })),
    classes: Int32Array.from(calls, ({ klass }) => klass),
    call: Int32Array.from(calls, ({ call }) => call),
    ret: Int32Array.from(calls, ({ ret }) => ret),
    skippable: Uint8Array.from(calls, ({ skippable }) => (skippable ? 1 : 0)),
  };
}

/** The configurations of a subhistory that is not linearizable, return by return. */
interface Possible {
  /** Positions of the calls, in the order of their returns. */
  readonly returns: readonly number[];
  /** The configurations at the start and after each return, up to the first one that is possible in none. */
  readonly configurations: readonly (readonly Root[])[];
}

/**
 * Follows a small subhistory by the definition: each pending call takes effect before its return, in any order. Undefined if
 * that takes more steps than allowed.
 */
export function possibleAfterReturns(subhistory: Subhistory, steps: number): Possible | undefined {
  const { model, calls } = subhistory;
  const { roots } = problemOf(subhistory);
  const returns = [...calls.keys()].filter((position) => calls[position]!.ret !== NEVER);
  returns.sort((a, b) => calls[a]!.ret - calls[b]!.ret);
  const configurations: (readonly Root[])[] = [];
  let current = [...roots];
  let left = steps;
  for (const returning of returns) {
    if (current.length === 0) break;
    configurations.push(current);
    const { ret, skippable } = calls[returning]!;
    const pending = [...calls.keys()].filter((position) => calls[position]!.call < ret && calls[position]!.ret >= ret);
    const reached = new Map(current.map((root) => [keyOf(root), root]));
    current = skippable ? current.filter(({ done }) => !done.includes(returning)) : [];
    for (const { state, done } of reached.values()) {
      if (--left < 0) return undefined;
      // The other pending calls can wait until the next return.
      if (done.includes(returning)) {
        current.push({ state, done: done.filter((position) => position !== returning) });
        continue;
      }
      for (const position of pending) {
        if (done.includes(position)) continue;
        for (const next of model.nextOf(model.step(state, calls[position]!.klass))) {
          const root = { state: next, done: [...done, position].sort((one, other) => one - other) };
          if (!reached.has(keyOf(root))) reached.set(keyOf(root), root);
        }
      }
    }
  }
  return { returns, configurations };
}

function keyOf({ state, done }: Root): string {
  return `${state}:${done.join()}`;
}

/** The subhistory up to a time. Calls that are pending then may have taken effect or not. */
export function cutAt(subhistory: Subhistory, time: number): Subhistory {
  const { readOnly } = subhistory.model;
  const calls = subhistory.calls
    .filter(({ call, ret, klass }) => call < time && (ret <= time || readOnly[klass] !== true))
    .map((call) => (call.ret > time ? { ...call, ret: NEVER } : call));
  return { ...subhistory, calls };
}

/**
 * The calls of a subhistory for the polynomial checkers, if it is a history by itself: from the start, without skippable calls.
 * They ignore the results of calls that haven't returned, so they may accept a subhistory that is not linearizable.
 */
function tableOf({ model, begin, calls }: Subhistory): CallTable | undefined {
  if (begin >= 0 || calls.some(({ skippable }) => skippable)) return undefined;
  const columns = calls.map(({ klass }) => model.columnsOf(klass));
  return {
    length: calls.length,
    f: Uint8Array.from(columns, ([f]) => f),
    argument: Int32Array.from(columns, ([, argument]) => argument),
    result: Int32Array.from(columns, ([, , result]) => result),
    call: Int32Array.from(calls, ({ call }) => call),
    ret: Int32Array.from(calls, ({ ret }) => ret),
  };
}

/**
 * Decides whether subhistories are still not linearizable. Answers no if the budget runs out, so that the last proven
 * one is kept.
 */
export class Oracle {
  #steps: number;
  readonly #bytes: number;

  constructor(steps: number, bytes: number) {
    this.#steps = steps;
    this.#bytes = bytes;
  }

  /** @param steps budget for this subhistory alone */
  isNotLinearizable(subhistory: Subhistory, steps: number): boolean {
    if (this.#steps <= 0) return false;
    this.#steps -= subhistory.calls.length;
    const fast = decidePolynomially(subhistory);
    if (fast === 'violation') return true;
    if (fast === 'linearizable' && !hasPendingResult(subhistory)) return false;
    const search = new Search(problemOf(subhistory));
    const state = search.decide(Math.min(steps, this.#steps), this.#bytes);
    this.#steps -= search.steps;
    return state === 'violation';
  }
}

function decidePolynomially(subhistory: Subhistory): FastOutcome['kind'] | undefined {
  const { spec, values, states, initial } = subhistory.model;
  const table = tableOf(subhistory);
  return table === undefined ? undefined : spec.fast?.(table, values, states[initial]).kind;
}

/** Whether a call has a result that the polynomial checkers ignore, because it hasn't returned. */
function hasPendingResult({ model, calls }: Subhistory): boolean {
  return calls.some(({ klass, ret }) => {
    const { f, known } = model.calls[klass]!;
    return ret === NEVER && known && model.spec.returnsNothing?.includes(f) !== true;
  });
}

/** A part of a subhistory that can be removed. */
interface Piece {
  remove(subhistory: Subhistory): Subhistory;
}

/**
 * Removes calls that the spec allows to omit, such as reads, and separate values as long as the subhistory is not linearizable.
 * The result is minimal: none of them can be removed alone.
 *
 * @param steps budget for each decision
 */
export function reduce(subhistory: Subhistory, oracle: Oracle, steps: number): Subhistory {
  let current = subhistory;
  for (;;) {
    const before = current.calls.length;
    current = shrink(current, valuePieces(current), oracle, steps);
    current = shrink(current, omittablePieces(current), oracle, steps);
    if (current.calls.length === before || current.calls.length === 0) return current;
  }
}

/** Delta debugging (Zeller and Hildebrandt, 2002): removes pieces, many at a time first. */
function shrink(subhistory: Subhistory, pieces: readonly Piece[], oracle: Oracle, steps: number): Subhistory {
  let current = subhistory;
  let left = pieces;
  for (let size = left.length; size >= 1;) {
    let removed = false;
    for (let start = 0; start < left.length;) {
      const chunk = left.slice(start, start + size);
      const smaller = chunk.reduce((reduced, piece) => piece.remove(reduced), current);
      if (oracle.isNotLinearizable(smaller, steps)) {
        current = smaller;
        left = [...left.slice(0, start), ...left.slice(start + size)];
        removed = true;
      } else start += size;
    }
    if (size === 1 && !removed) return current;
    size = size === 1 ? 1 : size >>> 1;
  }
  return current;
}

function omittablePieces(subhistory: Subhistory): readonly Piece[] {
  return subhistory.calls
    .filter(({ klass }) => subhistory.model.omittable[klass] === true)
    .map(({ row }) => ({
      remove: (from) => ({ ...from, calls: from.calls.filter((call) => call.row !== row) }),
    }));
}

function valuePieces(subhistory: Subhistory): readonly Piece[] {
  return removableValues(subhistory).map((value) => ({
    remove: (from) => withoutValues(from, (other) => other === value),
  }));
}

/** The numbers of the values that can be removed from a subhistory. */
function removableValues(subhistory: Subhistory): readonly number[] {
  const { model, roots } = subhistory;
  const { separate } = model;
  if (separate === undefined) return [];
  if (!separate.fromAnyState && (roots.length !== 1 || roots[0]!.state !== model.initial)) return [];
  return valuesIn(subhistory);
}

/** The numbers of the values in a subhistory. Requires separate values. */
export function valuesIn({ model, calls }: Subhistory): readonly number[] {
  return [...new Set(calls.flatMap(({ klass }) => model.valuesOf(klass)))];
}

/** The subhistory without some values, by number. */
function withoutValues(subhistory: Subhistory, isRemoved: (value: number) => boolean): Subhistory {
  if (subhistory.model.separate === undefined) return subhistory;
  const calls: SubhistoryCall[] = [];
  let { lacksValues } = subhistory;
  for (const call of subhistory.calls) {
    const klass = subhistory.model.withoutValues(call.klass, isRemoved);
    lacksValues ||= klass !== call.klass;
    if (klass >= 0) calls.push(klass === call.klass ? call : { ...call, klass });
  }
  return { ...subhistory, lacksValues, calls };
}
