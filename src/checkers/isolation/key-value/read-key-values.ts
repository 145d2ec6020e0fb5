import { compareCanonically, identityOf } from '../../../history/canonical.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import type { History } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { type InitialValues, TransactionsBuilder } from '../read-transactions.ts';
import type { Transactions } from '../transactions.ts';
import { isSameRequest, keysOf, perKey, validateStep, showsEnd, type KeyValueStep } from './steps.ts';

/** Single operations with the value `[key, argument]`. Each is a transaction. */
const SINGLE: Readonly<Record<string, string>> = { read: 'r', write: 'w', inc: 'inc', delete: 'delete' };

/**
 * Converts transactions with deletes, increments, comparisons, ranges and predicates into reads and writes of single
 * keys. A range becomes a read of each key in it, including missing ones.
 *
 * @throws HistoryError if a transaction has another form, or its completion differs from its invocation
 */
export function readKeyValues({ operations, pairs, hasRealTime }: History, initial?: InitialValues): Transactions {
  const steps = operations.map((operation, position) => stepsOf(operation, position));
  const keys = new Map<unknown, unknown>();
  let includesEnd = false;
  steps.forEach((own = [], position) => {
    if (operations[position]!.type === 'ok') assertSameSteps(steps[pairs[position]!], own, position);
    for (const step of own) {
      for (const key of keysOf(step)) keys.set(identityOf(key), key);
      includesEnd ||= showsEnd(step);
    }
  });
  const space = { keys: [...keys.values()].sort(compareCanonically), includesEnd };
  const builder = new TransactionsBuilder('key-value', initial);
  operations.forEach((operation, position) => {
    const own = steps[position];
    builder.push(own === undefined ? operation : { ...operation, value: perKey(own, space) });
  });
  return builder.finish(hasRealTime);
}

/** Undefined if the operation is not a transaction. */
function stepsOf({ process, f, value }: Operation, operation: number): readonly KeyValueStep[] | undefined {
  if (typeof process !== 'number') return undefined;
  const steps = toSteps(f, value);
  for (const step of steps ?? []) validateStep(step, { operation, field: 'value' });
  return steps;
}

function toSteps(f: string, value: unknown): readonly KeyValueStep[] | undefined {
  if (!Array.isArray(value)) return undefined;
  if (value.every((step): step is KeyValueStep => Array.isArray(step) && typeof step[0] === 'string')) return value;
  const [key, content] = value as readonly unknown[];
  if (value.length !== 2) return undefined;
  if (f === 'cas') return Array.isArray(content) ? [['cas', key, ...(content as readonly unknown[])]] : undefined;
  return Object.hasOwn(SINGLE, f) ? [[SINGLE[f], key, content]] : undefined;
}

function assertSameSteps(
  requested: readonly KeyValueStep[] | undefined,
  done: readonly KeyValueStep[],
  operation: number,
): void {
  if (requested === undefined || requested.length === 0) return;
  const place = { operation, field: 'value' };
  if (requested.length !== done.length)
    throw new HistoryError(`the completion has ${done.length} steps, its invocation ${requested.length}`, place);
  const other = done.findIndex((step, i) => !isSameRequest(step, requested[i]!));
  if (other === -1) return;
  throw new HistoryError(
    `the completion has ${show(done[other])} where its invocation has ${show(requested[other])}`,
    place,
  );
}
