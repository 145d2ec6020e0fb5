// Operations that a built-in spec has only if a history uses them, because they rule out its polynomial checker and its
// minimisation by values: `swap`, a write that returns the previous value, and the `size` of a collection.
import { sameValue } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { OK } from '../../../history/operation.ts';
import { isInteger } from '../../core/operations/integer.ts';
import { counterpartOf, fIdAt, processAt, typeAt, valueIdAt } from '../events.ts';
import { inapplicable } from '../fast/fast-checker.ts';
import type { Call, Spec } from '../spec.ts';
import { bagSpec, fifoQueueSpec, priorityQueueSpec, stackSpec } from './collections.ts';
import { keyValueSpec } from './key-value.ts';
import { casRegisterSpec, registerSpec } from './register.ts';

const WRITES = new Map<Spec, string>([
  [registerSpec, 'write'],
  [casRegisterSpec, 'write'],
  [keyValueSpec, 'put'],
]);

const COLLECTIONS: readonly Spec[] = [fifoQueueSpec, stackSpec, priorityQueueSpec, bagSpec];

/** The number of the value null in `Columns`. */
const NULL = 0;

/** The spec with `swap` or `size`, if it can have one that is among these names. Otherwise the spec itself. */
export function withExtraOperations(spec: Spec, names: readonly string[]): Spec {
  if (WRITES.has(spec) && names.includes('swap'))
    return extended(spec, 'swap', 'writes return the previous value', (state, { argument, result, known }) =>
      !known || sameValue(state, result) ? [argument] : [],
    );
  if (!COLLECTIONS.includes(spec) || !names.includes('size')) return spec;
  return {
    ...extended(spec, 'size', 'the size is read', (state, { result }) =>
      result === (state as readonly unknown[]).length ? [state] : [],
    ),
    readOnly: ['size'],
    takesNothing: [...(spec.takesNothing ?? []), 'size'],
    shapes: { ...spec.shapes, size: { result: { expected: 'an integer', fits: isInteger } } },
  };
}

function extended(spec: Spec, f: string, reason: string, step: Spec['step']): Spec {
  const { values: _values, valuesIn: _valuesIn, monotone: _monotone, fast, ...rest } = spec;
  return {
    ...rest,
    operations: [...spec.operations, f],
    step: (state: unknown, call: Call) => (call.f === f ? step(state, call) : spec.step(state, call)),
    fast: (calls, ...others) =>
      calls.f.includes(spec.operations.length) ? inapplicable(reason) : fast!(calls, ...others),
  };
}

/** A history with the spec and the operations to check it with. */
interface Extended {
  readonly columns: Columns;
  readonly spec: Spec;
  readonly fs: readonly string[] | undefined;
}

/** Extends a spec for a history. Its writes become swaps if their results are previous values. */
export function extendFor(columns: Columns, spec: Spec, fs: readonly string[] | undefined): Extended {
  const write = WRITES.get(spec);
  const isSwap = write !== undefined && !columns.fNames.includes('swap') && returnsPrevious(columns, write);
  const renamed = (f: string): string => (isSwap && f === write ? 'swap' : f);
  const fNames = columns.fNames.map(renamed);
  const only = fs?.map(renamed);
  return { columns: { ...columns, fNames }, spec: withExtraOperations(spec, only ?? fNames), fs: only };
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
