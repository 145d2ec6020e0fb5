import { HistoryError, show } from '../../history/history-error.ts';
import { stringifyJson } from '../../history/json/exact-json.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { identityOf } from '../../history/canonical.ts';
import type { TransactionKind } from './transactions.ts';

export type MicroOperation = readonly [f: string, key: unknown, value?: unknown];

/**
 * The micro-operations of a value: a transaction (`[["r", k, v], ["append" | "w", k, v], ...]`) or, for registers, a
 * single read, write or compare-and-set of `[key, value]`. Undefined for any other shape. The value null of a `txn` is
 * an empty list, as Go encodes it.
 */
export function microOperations(
  f: string,
  value: unknown,
  workload: TransactionKind,
): readonly MicroOperation[] | undefined {
  if (!Array.isArray(value)) return f === 'txn' && value === null ? [] : undefined;
  if (value.every(isMicroOperation)) return value;
  if (workload === 'list-append' || value.length !== 2) return undefined;
  const [key, content] = value as [unknown, unknown];
  if (f === 'read') return [['r', key, content]];
  if (f === 'write') return [['w', key, content]];
  if (f !== 'cas' || !Array.isArray(content)) return undefined;
  return [
    ['r', key, content[0]],
    ['w', key, content[1]],
  ];
}

function isMicroOperation(value: unknown): value is MicroOperation {
  return Array.isArray(value) && value.length >= 2 && typeof value[0] === 'string';
}

/**
 * @throws HistoryError for a `txn` operation, whose value is not a list of micro-operations here; other operations may
 * have any value
 */
export function rejectInvalidTransaction(f: string, value: unknown, operation: number): void {
  if (f !== 'txn') return;
  const problem = `a transaction must be a list of micro-operations [f, key, value], not ${show(value)}`;
  throw new HistoryError(problem, { operation, field: 'value' });
}

/** @throws HistoryError for a micro-operation unknown to the workload, or a write without a value */
export function validateMicroOperation(micro: MicroOperation, workload: TransactionKind, operation: number): void {
  const [f, key, value] = micro;
  // Key-value steps were validated before their conversion to reads and writes of single keys.
  if (workload === 'key-value') return;
  const writes = workload === 'list-append' ? 'append' : 'w';
  if (f === 'r') return;
  const place = { operation, field: 'value' };
  if (f !== writes)
    throw new HistoryError(`unknown micro-operation ${textOf(micro)}; ${workload} supports "r" and "${writes}"`, place);
  if (value !== undefined && value !== null) return;
  if (workload === 'list-append')
    throw new HistoryError(`null is appended to key ${show(key)}; list elements must not be null`, place);
  throw new HistoryError(`null is written to key ${show(key)}; use "delete" to remove a key`, place);
}

/** @throws HistoryError for an acknowledged transaction that does not fit the workload */
export function validateTransaction({ type, f, value }: Operation, workload: TransactionKind, operation: number): void {
  if (type !== 'ok' || f !== 'txn') return;
  const micros = microOperations(f, value, workload);
  if (micros === undefined) rejectInvalidTransaction(f, value, operation);
  for (const micro of micros ?? []) validateMicroOperation(micro, workload, operation);
}

export function notAList(value: unknown, operation: number): HistoryError {
  const problem = `a list-append read must return a list or null, not ${show(value)}`;
  return new HistoryError(problem, { operation, field: 'value' });
}

/**
 * Checks that a completion has the same micro-operations as its invocation, except for the values of reads. An
 * invocation without micro-operations allows any.
 *
 * @throws HistoryError if they differ
 */
export function assertSameMicroOperations(
  requested: readonly MicroOperation[] | undefined,
  done: readonly MicroOperation[],
  operation: number,
): void {
  if (requested === undefined || requested.length === 0) return;
  const place = { operation, field: 'value' };
  if (requested.length !== done.length)
    throw new HistoryError(
      `the completion has ${done.length} micro-operations, its invocation ${requested.length}`,
      place,
    );
  for (let i = 0; i < done.length; i++) {
    if (isSameWork(requested[i]!, done[i]!)) continue;
    throw new HistoryError(
      `the completion has ${textOf(done[i]!)} where its invocation has ${textOf(requested[i]!)}`,
      place,
    );
  }
}

/** Formats a micro-operation. Omits the value of a read, which may be long and is never the problem. */
function textOf([f, key, value]: MicroOperation): string {
  return stringifyJson(f === 'r' ? [f, key] : [f, key, value]);
}

function isSameWork(
  [requestedF, requestedKey, requestedValue]: MicroOperation,
  [f, key, value]: MicroOperation,
): boolean {
  // Key-value steps were already compared, before their conversion.
  return f === requestedF && isSame(key, requestedKey) && (f === 'r' || f === 'needs' || isSame(value, requestedValue));
}

function isSame(a: unknown, b: unknown): boolean {
  return a === b || identityOf(a) === identityOf(b);
}
