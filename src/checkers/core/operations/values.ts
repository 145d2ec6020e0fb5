import type { Invocation } from '../../../history/history.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import type { Operation } from '../../../history/operation.generated.ts';

/** One operation of a transaction or a snapshot: `["r" | "w" | "append", key, value]`. */
export type Micro = readonly [f: string, key: unknown, value: unknown];

/** The completion, which carries the result; the invocation if there is no completion. */
export function resultOf({ invoke, completion }: Invocation): Operation {
  return completion ?? invoke;
}

/** @throws HistoryError if the value is not a pair `[key, value]` */
export function pairOf(operation: Operation): readonly [key: unknown, value: unknown] {
  const { value } = operation;
  if (!Array.isArray(value) || value.length !== 2) throw invalidValue(operation, 'a pair [key, value]');
  const [key, held] = value as [unknown, unknown];
  return [key, held];
}

/** @throws HistoryError if the value is not a pair of a key and a list of siblings */
export function siblingsOf(operation: Operation): readonly [key: unknown, siblings: readonly unknown[]] {
  const [key, siblings] = pairOf(operation);
  if (!Array.isArray(siblings)) throw invalidValue(operation, 'a pair [key, [sibling, …]]');
  return [key, siblings];
}

/** @throws HistoryError if the value is not a list of micro-operations */
export function microsOf(operation: Operation): readonly Micro[] {
  const { value } = operation;
  const isMicro = (step: unknown): boolean => Array.isArray(step) && step.length === 3 && typeof step[0] === 'string';
  if (!Array.isArray(value) || !value.every(isMicro)) throw invalidValue(operation, 'steps [["r", key, value], …]');
  return value as Micro[];
}

/** @throws HistoryError if the value is not an object */
export function fieldsOf(operation: Operation, shape: string): Readonly<Record<string, unknown>> {
  const { value } = operation;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw invalidValue(operation, shape);
  return value as Record<string, unknown>;
}

/** The error for an operation whose value does not have the expected shape. */
export function invalidValue({ f, index, value }: Operation, shape: string): HistoryError {
  return new HistoryError(`invalid value ${show(value)} for "${f}"; expected ${shape}`, {
    operation: index,
    field: 'value',
  });
}

/**
 * The list that an operation returned. `null` is an empty list, since Go and Clojure write one that way.
 *
 * @throws HistoryError for any other value
 */
export function listOf(operation: Operation): readonly unknown[] {
  const list: unknown = operation.value ?? [];
  if (!Array.isArray(list)) throw invalidValue(operation, 'a list');
  return list;
}

/** Converts a number to a string, or a numeric string to a number. Returns undefined for any other value. */
export function withOtherType(value: unknown): unknown {
  if (typeof value === 'number' || typeof value === 'bigint') return String(value);
  return typeof value === 'string' && String(Number(value)) === value ? Number(value) : undefined;
}
