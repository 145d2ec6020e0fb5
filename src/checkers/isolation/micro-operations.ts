import { identityOf, sameValue } from '../../history/canonical.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { stringifyJson } from '../../history/json/exact-json.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { isPair } from '../../history/text/values.ts';
import { findInvalidValue, type Signatures } from '../core/operations/signatures.ts';
import { unexpectedKey } from '../core/operations/validated.ts';
import type { TransactionKind } from './transactions.ts';

export type MicroOperation = readonly [f: string, key: unknown, value?: unknown, ...rest: unknown[]];

/** The operations on one key that count as a transaction. */
const SINGLES: Readonly<Record<TransactionKind, readonly string[]>> = {
  'list-append': [],
  'rw-register': ['read', 'write', 'cas'],
  'key-value': ['read', 'write', 'cas', 'inc', 'delete'],
};

export const SINGLE_SIGNATURES: Signatures = { returnsNothing: ['write', 'cas', 'inc', 'delete'] };

/**
 * The micro-operations of a transaction (`[["r", k, v], ["append" | "w", k, v], ...]`), or of a single operation on
 * `[key, value]` or on the field `key`. Undefined for any other operation. The value null of a `txn` is an empty list, as
 * Go encodes it.
 *
 * @param ok the completion, if the operation succeeded
 * @param position of `ok`, or else of `invoke`
 * @throws HistoryError for a transaction that has a `key`, or a value of another shape
 */
export function microOperations(
  invoke: Operation,
  ok: Operation | undefined,
  workload: TransactionKind,
  position: number,
): readonly MicroOperation[] | undefined {
  const { f, key } = invoke;
  const { value } = ok ?? invoke;
  const isSingle = SINGLES[workload].includes(f) && !hasSteps(invoke.value);
  if (isSingle && key !== undefined) return singleOperation(f, key, invoke.value, ok?.value, workload, position);
  // Don't mistake a single operation's result of `[]` for an empty transaction.
  const isSteps =
    isSingle && isPair(invoke.value) ? hasSteps(value) : Array.isArray(value) && value.every(isMicroOperation);
  if (isSteps || (f === 'txn' && value === null)) {
    if (key !== undefined) throw unexpectedKey(key, position, 'each step of a transaction specifies its own key');
    return (value ?? []) as readonly MicroOperation[];
  }
  if (f === 'txn' || hasSteps(invoke.value))
    throw invalid(`a transaction must be a list of micro-operations [f, key, value], not ${show(value)}`, position);
  const pair = isSingle ? splitSingle(f, invoke.value ?? value) : undefined;
  if (pair === undefined) return undefined;
  if (f !== 'read' || ok === undefined) return singleOperation(f, pair[0], pair[1], ok?.value, workload, position);
  if (isPair(value) && sameValue(value[0], pair[0]))
    return singleOperation(f, value[0], pair[1], value[1], workload, position);
  throw invalid(`a read of key ${show(pair[0])} must return [key, value], not ${show(value)}`, position);
}

function hasSteps(value: unknown): boolean {
  return Array.isArray(value) && value.length > 0 && value.every(isMicroOperation);
}

function isMicroOperation(value: unknown): value is MicroOperation {
  return Array.isArray(value) && value.length >= 2 && typeof value[0] === 'string';
}

/** The key and the argument of a single operation. */
function splitSingle(f: string, value: unknown): readonly [key: unknown, argument: unknown] | undefined {
  if (isPair(value)) return value;
  if (Array.isArray(value)) return f === 'cas' && value.length === 3 ? [value[0], value.slice(1)] : undefined;
  return value !== null && (f === 'read' || f === 'delete') ? [value, null] : undefined;
}

function singleOperation(
  f: string,
  key: unknown,
  argument: unknown,
  result: unknown,
  workload: TransactionKind,
  position: number,
): readonly MicroOperation[] {
  const problem = findInvalidValue({ ...SINGLE_SIGNATURES, takesNothing: ['read'] }, f, argument, result)?.problem;
  if (problem !== undefined) throw invalid(problem, position);
  if (f === 'read') return [['r', key, result ?? null]];
  if (f !== 'cas') return [[f === 'write' ? 'w' : f, key, argument]];
  if (!isPair(argument)) throw invalid(`cas takes a pair [old, new], not ${show(argument)}`, position);
  if (workload === 'key-value') return [['cas', key, ...argument]];
  return [
    ['r', key, argument[0]],
    ['w', key, argument[1]],
  ];
}

/**
 * Validates an operation that has no {@link microOperations}.
 *
 * @throws HistoryError if it is named like a single-key operation, since those must not be skipped
 */
export function rejectInvalidSingle({ f, value }: Operation, workload: TransactionKind, position: number): void {
  if (workload === 'rw-register' && (f === 'inc' || f === 'delete'))
    throw new HistoryError(`rw-register does not support ${f}; use the key-value workload`, {
      operation: position,
      field: 'f',
    });
  if (SINGLES[workload].includes(f))
    throw invalid(`invalid value ${show(value)}: ${f} needs a key; use [key, value] or the field "key"`, position);
}

function invalid(problem: string, operation: number): HistoryError {
  return new HistoryError(problem, { operation, field: 'value' });
}

/** @throws HistoryError for a micro-operation unknown to the workload or with further elements, or a write without a value */
export function validateMicroOperation(micro: MicroOperation, workload: TransactionKind, operation: number): void {
  const f = micro[0];
  // Key-value steps were validated before their conversion to reads and writes of single keys.
  if (workload === 'key-value') return;
  const writes = workload === 'list-append' ? 'append' : 'w';
  if (f === 'r' && micro.length <= 3) return;
  if (f !== 'r' && f !== writes)
    throw invalid(`unknown micro-operation ${textOf(micro)}; ${workload} supports "r" and "${writes}"`, operation);
  if (micro.length > 3) throw invalid(`invalid step ${show(micro)}; expected ["${f}", key, value]`, operation);
  if (micro[2] !== undefined && micro[2] !== null) return;
  if (workload === 'list-append')
    throw invalid(`null is appended to key ${show(micro[1])}; list elements must not be null`, operation);
  throw invalid(`null is written to key ${show(micro[1])}; use "delete" to remove a key`, operation);
}

export function notAList(value: unknown, operation: number): HistoryError {
  return invalid(`a list-append read must return a list or null, not ${show(value)}`, operation);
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
  if (requested.length !== done.length)
    throw invalid(
      `the completion has ${done.length} micro-operations, but its invocation has ${requested.length}`,
      operation,
    );
  for (let i = 0; i < done.length; i++) {
    const asked = requested[i]!;
    const step = done[i]!;
    if (asked.length > 3)
      throw invalid(`invalid step ${show(asked)} in the invocation; expected [f, key, value]`, operation);
    if (isSameWork(asked, step)) continue;
    throw invalid(`the completion has ${textOf(step)} where its invocation has ${textOf(asked)}`, operation);
  }
}

/** Formats a micro-operation. Omits the value of a read, which may be long and is never the problem. */
function textOf([f, key, value]: MicroOperation): string {
  return stringifyJson(f === 'r' ? [f, key] : [f, key, value]);
}

function isSameWork(requested: MicroOperation, done: MicroOperation): boolean {
  return (
    done[0] === requested[0] && isSame(done[1], requested[1]) && (done[0] === 'r' || isSame(done[2], requested[2]))
  );
}

export function isSame(a: unknown, b: unknown): boolean {
  return a === b || identityOf(a) === identityOf(b);
}

/** The micro-operations that an `ok` completion must repeat; undefined for a single operation, which cannot differ. */
export function requestedSteps({ value }: Operation): readonly MicroOperation[] | undefined {
  return Array.isArray(value) && value.every(isMicroOperation) ? value : undefined;
}
