// Operations that a built-in spec has only if a history uses them, because they change its polynomial checker and its
// minimisation by values: `swap`, a write that returns the previous value, and the `size` of a collection.
import { assume } from '../../../history/assumption.ts';
import { sameValue } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { INVOKE, OK } from '../../../history/operation.ts';
import { quotedFlag } from '../../../support/shell-words.ts';
import { isInteger } from '../../core/operations/integer.ts';
import type { Assumption, VerdictKind } from '../../core/verdict.ts';
import { counterpartOf, fIdAt, processAt, typeAt, valueIdAt } from '../events.ts';
import { type FastChecker, fromEmpty, inapplicable } from '../fast/fast-checker.ts';
import { checkRegister } from '../fast/register.ts';
import { sizedQueueChecker } from '../fast/sized-queue.ts';
import type { Call, SeparateValues, Spec } from '../spec.ts';
import { bagSpec, collectionSize, fifoQueueSpec, priorityQueueSpec, stackSpec } from './collections.ts';
import { keyValueSpec } from './key-value.ts';
import { casRegisterSpec, registerSpec } from './register.ts';

const WRITES = new Map<Spec, string>([
  [registerSpec, 'write'],
  [casRegisterSpec, 'write'],
  [keyValueSpec, 'put'],
]);

/** The collections, with their checkers for sizes. */
const COLLECTIONS = new Map<Spec, FastChecker>([
  [fifoQueueSpec, fromEmpty(sizedQueueChecker('fifo-queue'))],
  [priorityQueueSpec, fromEmpty(sizedQueueChecker('priority-queue'))],
  [bagSpec, fromEmpty(sizedQueueChecker('bag'))],
  [stackSpec, () => inapplicable('the size is read')],
]);

/** The number of the value null in `Columns`. */
const NULL = 0;

/** The spec with `swap` or `size`, if it can have one that is among these names. Otherwise the spec itself. */
export function withExtraOperations(spec: Spec, names: readonly string[]): Spec {
  if (WRITES.has(spec) && names.includes('swap')) return withSwap(spec);
  if (!COLLECTIONS.has(spec) || !names.includes('size')) return spec;
  return {
    ...extended(spec, 'size', COLLECTIONS.get(spec)!, (state, { result }) =>
      result === (state as readonly unknown[]).length ? [state] : [],
    ),
    readOnly: ['size'],
    quantities: { size: collectionSize },
    takesNothing: [...(spec.takesNothing ?? []), 'size'],
    shapes: { ...spec.shapes, size: { result: { expected: 'an integer', fits: isInteger } } },
  };
}

export function isExtraOperation(spec: Spec, f: string): boolean {
  return (f === 'swap' && WRITES.has(spec)) || (f === 'size' && COLLECTIONS.has(spec));
}

/** A swap is a `cas` whose old value is its result, so the checker and the minimisation of registers apply to it. */
function withSwap(spec: Spec): Spec {
  const write = WRITES.get(spec)!;
  const swap = spec.operations.length;
  const isOfRegister = (f: string): boolean => f !== 'append' && f !== 'delete';
  const fast: FastChecker = (calls, values, initial) =>
    calls.f.every((f) => f === swap || isOfRegister(spec.operations[f]!))
      ? checkRegister(calls, values, initial, swap)
      : inapplicable('writes return the previous value, and others append or delete');
  const step: Spec['step'] = (state, { argument, result, known }) =>
    !known || sameValue(state, result) ? [argument] : [];
  const values: SeparateValues = {
    fromAnyState: true,
    of(call) {
      if (call.f === 'swap' && call.known) return [call.result, call.argument];
      return call.f === 'swap' || call.f === write ? [call.argument] : registerSpec.values!.of(call);
    },
    without(call, value) {
      if (call.f !== 'swap') return registerSpec.values!.without(call, value);
      return sameValue(call.argument, value) ? undefined : { ...call, f: write };
    },
  };
  return {
    ...extended(spec, 'swap', fast, step),
    valuesIn: (calls) => (calls.every(({ f }) => isOfRegister(f)) ? values : undefined),
  };
}

/** @param withIt checks the objects that have the new operation */
function extended(spec: Spec, f: string, withIt: FastChecker, step: Spec['step']): Spec {
  const { values: _values, valuesIn: _valuesIn, monotone: _monotone, fast, ...rest } = spec;
  return {
    ...rest,
    operations: [...spec.operations, f],
    step: (state: unknown, call: Call) => (call.f === f ? step(state, call) : spec.step(state, call)),
    fast: (calls, ...others) => (calls.f.includes(spec.operations.length) ? withIt : fast!)(calls, ...others),
  };
}

interface ReadingOptions {
  readonly fs?: readonly string[] | undefined;
  readonly initial?: unknown;
  readonly ignoreResults?: boolean | undefined;
}

/** A history with the spec and the operations to check it with. */
interface Extended {
  readonly columns: Columns;
  readonly spec: Spec;
  readonly fs: readonly string[] | undefined;
}

/**
 * Extends a spec for a history. Its writes become swaps if their results are previous values.
 *
 * @returns `asSwaps`, the other reading, if the results may just as well be versions or counts
 */
export function extendFor(
  columns: Columns,
  spec: Spec,
  { fs, initial, ignoreResults = false }: ReadingOptions,
): Extended & { readonly asSwaps?: Extended } {
  const extend = (given: Columns, swapping?: string): Extended => {
    const renamed = (f: string): string => (f === swapping ? 'swap' : f);
    const fNames = given.fNames.map(renamed);
    const only = fs?.map(renamed);
    return { columns: { ...given, fNames }, spec: withExtraOperations(spec, only ?? fNames), fs: only };
  };
  const write = WRITES.get(spec);
  if (write === undefined || ignoreResults || columns.fNames.includes('swap')) return extend(columns);
  if (returnsPrevious(columns, write)) return extend(columns, write);
  const unwritten = findUnwrittenResults(columns, write);
  if (unwritten === undefined) return extend(columns);
  // A store may start with a value, such as 0, that only its first swap shows.
  const value = columns.value.slice();
  if (initial === undefined) for (const position of unwritten) value[position] = NULL;
  return { ...extend(columns), asSwaps: extend({ ...columns, value }, write) };
}

/** The guess that the results of a spec's writes mean nothing. */
export function doubtOnResults(spec: Spec, otherwise: VerdictKind): Assumption {
  const write = WRITES.get(spec)!;
  return assume.guessed(
    `the results of ${write} are versions or counts`,
    `If they are previous values, add ${quotedFlag('--rename', `${write}=swap`)}. If not, add --ignore-results (\`ignoreResults\`)`,
    otherwise,
  );
}

/** The operation that may return the previous value, if the spec has one. */
export function swappingWrite(spec: Spec): string | undefined {
  return WRITES.get(spec);
}

/**
 * If the results of writes vary, and at least half of them are values that had been written by then, returns the
 * positions of the other results.
 */
function findUnwrittenResults(columns: Columns, write: string): readonly number[] | undefined {
  const f = columns.fNames.indexOf(write);
  const writers = new Uint32Array(columns.values.length);
  const unwritten: number[] = [];
  let written = 0;
  let first: number | undefined;
  let isVarying = false;
  for (let position = 0; position < columns.length; position++) {
    if (processAt(columns, position) < 0 || fIdAt(columns, position) !== f) continue;
    const value = valueIdAt(columns, position);
    if (typeAt(columns, position) === INVOKE) writers[value]!++;
    if (typeAt(columns, position) !== OK) continue;
    isVarying ||= value !== (first ??= value);
    const isEcho = value === valueIdAt(columns, counterpartOf(columns, position));
    if (writers[value] === 0) unwritten.push(position);
    else if (!isEcho) written++;
    else if (writers[value] === 1) unwritten.push(position);
  }
  return isVarying && written > 0 && written >= unwritten.length ? unwritten : undefined;
}

/**
 * Whether the results of writes vary, and one is a value that another operation wrote or read. Integers might also be
 * versions or counts, so they need a second sign: a write that returned null, as the first swap does.
 */
function returnsPrevious(columns: Columns, write: string): boolean {
  const f = columns.fNames.indexOf(write);
  const isStored = new Uint8Array(columns.values.length);
  const results = new Set<number>();
  const candidates = new Set<number>();
  for (let position = 0; position < columns.length; position++) {
    if (processAt(columns, position) < 0) continue;
    const value = valueIdAt(columns, position);
    if (typeAt(columns, position) !== OK || fIdAt(columns, position) !== f) isStored[value] = 1;
    else {
      results.add(value);
      if (value !== NULL && value !== valueIdAt(columns, counterpartOf(columns, position))) candidates.add(value);
    }
  }
  const isPrevious = (value: number): boolean =>
    isStored[value] === 1 && (results.has(NULL) || !isInteger(columns.values[value]));
  return results.size > 1 && [...candidates].some(isPrevious);
}
