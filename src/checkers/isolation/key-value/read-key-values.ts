import { compareCanonically, identityOf } from '../../../history/canonical.ts';
import type { History } from '../../../history/history.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import { parseJson } from '../../../history/json/exact-json.ts';
import { type InitialValues, nameOfKey } from '../../core/operations/initial-values.ts';
import { describeUncheckedResult, hasUncheckedResult } from '../../core/operations/signatures.ts';
import { withOtherType } from '../../core/operations/values.ts';
import { microOperations, SINGLE_SIGNATURES } from '../micro-operations.ts';
import { TransactionsBuilder } from '../read-transactions.ts';
import type { Transactions } from '../transactions.ts';
import {
  fitsBounds,
  isSameRequest,
  isWithin,
  type KeyRange,
  keysOf,
  type KeyValueStep,
  perKey,
  rangeOf,
  showsEnd,
  validateStep,
} from './steps.ts';
import { areComparable } from './values.ts';

/**
 * Converts transactions with deletes, increments, comparisons, ranges and predicates into reads and writes of single
 * keys. A range becomes a read of each key in it, including missing ones.
 *
 * @throws HistoryError if a transaction has another form, its completion differs from its invocation, or the bounds of a
 * range have another type than all keys
 */
export function readKeyValues(history: History, initial?: InitialValues): Transactions {
  const { operations, pairs, hasRealTime } = history;
  const steps = operations.map((_, position) => stepsAt(history, position));
  const named = new Map<unknown, unknown>();
  const ranges = new Map<KeyRange, number>();
  let includesEnd = false;
  steps.forEach((own = [], position) => {
    if (operations[position]!.type === 'ok') assertSameSteps(steps[pairs[position]!], own, position);
    for (const step of own) {
      for (const key of keysOf(step)) named.set(identityOf(key), key);
      const range = rangeOf(step);
      if (range !== undefined) ranges.set(range, position);
      includesEnd ||= showsEnd(step);
    }
  });
  const keys = withInitialKeys([...named.values()], [...ranges.keys()], initial).sort(compareCanonically);
  for (const [range, position] of ranges) assertCoversKeys(range, keys, position);
  const builder = new TransactionsBuilder('key-value', initial);
  operations.forEach((operation, position) => {
    const own = steps[position];
    const isBlank = own === undefined || (own.length === 0 && operation.value === null);
    builder.push(isBlank ? operation : { ...operation, key: undefined, value: perKey(own, { keys, includesEnd }) });
  });
  const transactions = builder.finish(hasRealTime);
  return transactions.withAssumed([
    ...new Set([
      ...(includesEnd ? ['ranges include their upper bound, because a range query returned that key'] : []),
      ...transactions.assumed,
      ...uncheckedResults(history, steps),
    ]),
  ]);
}

/**
 * Lists an assumption for each single-step operation whose result goes unchecked. The builder cannot do this, because
 * it sees only the converted steps and not the original results.
 */
function uncheckedResults({ operations, pairs }: History, steps: readonly unknown[]): readonly string[] {
  return operations.flatMap(({ type, f, value }, position) => {
    const isSingle = type === 'ok' && steps[position] !== undefined && steps[position] !== value;
    const isUnchecked =
      isSingle && hasUncheckedResult(SINGLE_SIGNATURES, f, operations[pairs[position]!]!.value, value);
    return isUnchecked ? [describeUncheckedResult(f)] : [];
  });
}

/**
 * Returns the steps of the entry at `position`, or undefined if it is not a transaction's invocation or `ok`
 * completion.
 */
function stepsAt({ operations, pairs }: History, position: number): readonly KeyValueStep[] | undefined {
  const operation = operations[position]!;
  if (typeof operation.process !== 'number' || operation.type === 'fail' || operation.type === 'info') return undefined;
  const [invoke, ok] = operation.type === 'ok' ? [operations[pairs[position]!]!, operation] : [operation, undefined];
  // The invocation of a read may carry its result, as in a table with one column of values. Its completion checks that.
  const isAnsweredRead = invoke.f === 'read' && invoke.key !== undefined && operations[pairs[position]!]?.type === 'ok';
  const steps = microOperations(isAnsweredRead ? { ...invoke, value: null } : invoke, ok, 'key-value', position);
  for (const step of steps ?? []) validateStep(step, { operation: position, field: 'value' });
  return steps;
}

/**
 * Adds the keys that appear only in the initial values. Object keys are always strings, so `"3"` is converted to the
 * number 3 if the history uses numeric keys or bounds.
 */
function withInitialKeys(
  keys: readonly unknown[],
  ranges: readonly KeyRange[],
  initial: InitialValues | undefined,
): unknown[] {
  const known = new Set(keys.map(nameOfKey));
  const others = [...keys, ...ranges.flatMap(({ from, to }) => [from, to])].filter((key) => typeof key !== 'string');
  const names = typeof initial === 'object' ? Object.keys(initial).filter((name) => !known.has(name)) : [];
  const keyNamed = (name: string): unknown => {
    const parsed = parseName(name);
    if (!others.some((other) => areComparable(parsed, other))) return name;
    if (nameOfKey(parsed) === name) return parsed;
    throw new HistoryError(`invalid key ${show(name)} in the initial values; write it as ${show(nameOfKey(parsed))}`);
  };
  return [...keys, ...names.map(keyNamed)];
}

function parseName(name: string): unknown {
  try {
    return parseJson(name);
  } catch {
    return name;
  }
}

/**
 * Throws if a range's bounds appear to have the wrong type. A range skips keys that can't be compared with its bounds,
 * which is right for another table's keys but would silently hide a type mismatch.
 */
function assertCoversKeys(range: KeyRange, keys: readonly unknown[], operation: number): void {
  const isMistyped = (key: unknown): boolean =>
    !fitsBounds(key, range) && typeof key === 'string' && isWithin(withOtherType(key), range, false);
  const outside = keys.some((key) => fitsBounds(key, range)) ? keys.find(isMistyped) : keys[0];
  if (outside === undefined) return;
  throw new HistoryError(
    `the range from ${show(range.from)} to ${show(range.to)} cannot contain the key ${show(outside)}; give bounds and keys the same type`,
    { operation, field: 'value' },
  );
}

function assertSameSteps(
  requested: readonly KeyValueStep[] | undefined,
  done: readonly KeyValueStep[],
  operation: number,
): void {
  if (requested === undefined || requested.length === 0) return;
  const place = { operation, field: 'value' };
  if (requested.length !== done.length)
    throw new HistoryError(
      `the completion has ${done.length} steps, but its invocation has ${requested.length}`,
      place,
    );
  const other = done.findIndex((step, i) => !isSameRequest(step, requested[i]!));
  if (other === -1) return;
  throw new HistoryError(
    `the completion has ${show(done[other])} where its invocation has ${show(requested[other])}`,
    place,
  );
}
