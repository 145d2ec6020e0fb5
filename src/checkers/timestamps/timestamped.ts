import { identityOf, sameValue } from '../../history/canonical.ts';
import type { History, Outcome } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { add, type Integer, isInteger } from '../core/operations/integer.ts';
import { unexpectedKey } from '../core/operations/validated.ts';
import {
  assertSameMicroOperations,
  microOperations,
  requestedSteps,
  validateMicroOperation,
} from '../isolation/micro-operations.ts';
import type { TransactionKind } from '../isolation/transactions.ts';
import type { TimestampLevel } from './level.ts';

export type KeyAccess = readonly [f: 'r' | 'w' | 'append', key: unknown, value: unknown];

/**
 * An operation to check. Only acknowledged operations have a timestamp, in integer microseconds. An acknowledged
 * operation that lacks a timestamp is treated as having an unknown outcome (`info`).
 */
export interface TimestampedOperation {
  /** A sequence number that increases in invocation order. */
  readonly number: number;
  readonly invoke: Operation;
  /** The position of the invocation in the history. */
  readonly invokedAt: number;
  /** Converts and formats the timestamps of this history. */
  readonly scale: TimestampScale;
  // `completeOperation` sets the remaining fields.
  completion: Operation | undefined;
  outcome: Outcome;
  /** The position of the completion; `Infinity` unless the outcome is `ok`. */
  completedAt: number;
  kind: 'read-write' | 'strong-read' | 'stale-read';
  /** NaN if the operation has no timestamp. */
  timestamp: number;
  /** `startTimestamp`, the snapshot that a read-write transaction read; NaN if there is none. */
  start: number;
  accesses: readonly KeyAccess[];
}

/** The newest commit that an operation must follow, because of session or real-time order. */
export interface Floor {
  readonly timestamp: number;
  /** The earlier operation that made or saw that commit. */
  readonly by: TimestampedOperation;
}

/**
 * Extracts the reads and writes of a single-key operation or a transaction. Returns an empty list for any other
 * operation, so only its timestamp is checked.
 */
export function keyAccessesOf(f: string, value: unknown): readonly KeyAccess[] {
  if (!Array.isArray(value)) return [];
  if (value.every(isAccess)) return value;
  if (value.length !== 2) return [];
  const [key, content] = value as [unknown, unknown];
  if (f === 'read') return [['r', key, content]];
  if (f === 'write') return [['w', key, content]];
  if (f === 'append') return [['append', key, content]];
  if (f !== 'cas' || !Array.isArray(content)) return [];
  return [
    ['r', key, content[0]],
    ['w', key, content[1]],
  ];
}

function isAccess(value: unknown): value is KeyAccess {
  return Array.isArray(value) && (value[0] === 'r' || value[0] === 'w' || value[0] === 'append');
}

/** Creates an operation from its invocation. Its outcome is unknown until it is completed. */
export function beginOperation(
  number: number,
  invoke: Operation,
  invokedAt: number,
  scale: TimestampScale,
): TimestampedOperation {
  return {
    number,
    invoke,
    invokedAt,
    scale,
    completion: undefined,
    outcome: 'info',
    completedAt: Infinity,
    kind: 'read-write',
    timestamp: NaN,
    start: NaN,
    accesses: keyAccessesOf(invoke.f, invoke.value),
  };
}

/** @throws HistoryError if a timestamp is not an integer */
export function completeOperation(
  operation: TimestampedOperation,
  completion: Operation,
  position: number,
  level: TimestampLevel,
): void {
  const { invoke, scale } = operation;
  operation.completion = completion;
  if (completion.type === 'fail') operation.outcome = 'fail';
  if (completion.type !== 'ok') return;
  const commit = scale.of(completion, 'commitTimestamp', position);
  operation.timestamp = Number.isNaN(commit) ? scale.of(completion, 'readTimestamp', position) : commit;
  operation.start = scale.of(completion, 'startTimestamp', position);
  operation.accesses = keyAccessesOf(completion.f, completion.value);
  if (Number.isNaN(operation.timestamp)) return;
  operation.outcome = 'ok';
  operation.completedAt = position;
  if (Number.isNaN(commit)) operation.kind = isStrongRead(invoke, completion, level) ? 'strong-read' : 'stale-read';
}

/** Whether a read-only operation must respect the order of the level. */
export function isStrongRead(invoke: Operation, completion: Operation, { strongReads }: TimestampLevel): boolean {
  return strongReads === undefined || (completion['strong'] ?? invoke['strong'] ?? strongReads.has(invoke.f)) === true;
}

/**
 * Reads all client operations, in the order of their invocations. The number of each is its position in the result.
 *
 * @throws HistoryError if a timestamp is not an integer
 */
export function readTimestamped({ operations, pairs }: History, level: TimestampLevel): TimestampedOperation[] {
  const found: TimestampedOperation[] = [];
  const scale = new TimestampScale();
  for (let position = 0; position < operations.length; position++) {
    const invoke = operations[position]!;
    if (invoke.type !== 'invoke' || typeof invoke.process !== 'number') continue;
    const operation = beginOperation(found.length, invoke, position, scale);
    const completion = operations[pairs[position]!];
    if (completion !== undefined) completeOperation(operation, completion, pairs[position]!, level);
    found.push(operation);
  }
  return found;
}

/**
 * Converts a history's timestamps to plain numbers. If the first timestamp exceeds 2^53, as nanoseconds since 1970 do,
 * all timestamps are stored as offsets from it to keep them exact.
 */
export class TimestampScale {
  #origin: Integer | undefined;

  /**
   * The timestamp in a field, or NaN if the field is missing.
   *
   * @throws HistoryError if it is not an integer, or too far from the first timestamp
   */
  of(operation: Operation, field: string, position: number): number {
    const timestamp = operation[field];
    if (timestamp === undefined || timestamp === null) return NaN;
    const place = { operation: position, field };
    if (!isInteger(timestamp))
      throw new HistoryError(`${field} must be an integer (microseconds), not ${show(timestamp)}`, place);
    const distance = this.from(timestamp);
    if (Number.isSafeInteger(distance)) return distance;
    throw new HistoryError(`${timestamp} is more than 2^53 away from the first timestamp, ${this.#origin}`, place);
  }

  /** Converts a timestamp. The result is inexact beyond 2^53. */
  from(timestamp: Integer): number {
    this.#origin ??= typeof timestamp === 'bigint' ? timestamp : 0;
    if (this.#origin === 0) return Number(timestamp);
    return Number(add(timestamp, -this.#origin));
  }

  /** Converts a timestamp back to its recorded form. */
  restore(timestamp: number): Integer {
    return add(timestamp, this.#origin ?? 0);
  }

  /** Cites a timestamp in its recorded form. Timestamps beyond 2^53 can't be microseconds, so they get no unit. */
  cite(timestamp: number): Sentence {
    const restored = this.restore(timestamp);
    return typeof restored === 'number' ? cite.timestamp(restored) : cite.literal(restored);
  }
}

/** The index that cites an operation: its completion's, or its invocation's if it has none. */
export function indexOf({ completion, invoke }: TimestampedOperation): number {
  return (completion ?? invoke).index;
}

export function name(operation: TimestampedOperation): Sentence {
  return cite.transaction(indexOf(operation));
}

/** `T8 (client 2, commit timestamp 1500 µs)`. */
export function introduceTimestamped(operation: TimestampedOperation): Sentence {
  return sentence`${name(operation)} (${cite.client(operation.invoke.process)}, ${describeTimestamps(operation)})`;
}

function describeTimestamps({ outcome, kind, timestamp, start, scale }: TimestampedOperation): Sentence {
  if (outcome !== 'ok') return outcome === 'fail' ? sentence`failed` : sentence`timestamp unknown`;
  if (kind !== 'read-write') return sentence`read timestamp ${scale.cite(timestamp)}`;
  const commit = sentence`commit timestamp ${scale.cite(timestamp)}`;
  return Number.isNaN(start) ? commit : sentence`start timestamp ${scale.cite(start)}, ${commit}`;
}

/** Finds the operation that wrote a value to a key. */
export class Writers {
  /**
   * Whether the index drops the writers of overwritten values. If so, a failed lookup does not prove that the value was
   * never written.
   */
  readonly forgets: boolean;
  /** The number of values in the index. */
  size = 0;
  readonly #byKey = new Map<unknown, Map<unknown, TimestampedOperation>>();
  #unindexed: readonly TimestampedOperation[] | undefined;

  /**
   * @param operations a complete history, which is indexed on first use. If omitted, the caller maintains the index
   *   with `add` and `forget`.
   */
  constructor(operations?: readonly TimestampedOperation[]) {
    this.forgets = operations === undefined;
    this.#unindexed = operations;
  }

  /** Finds the writer of a value. If a complete history has several, returns the first one that was acknowledged. */
  find(key: unknown, value: unknown): TimestampedOperation | undefined {
    for (const operation of this.#unindexed ?? []) this.add(operation);
    this.#unindexed = undefined;
    return this.#byKey.get(identityOf(key))?.get(identityOf(value));
  }

  add(operation: TimestampedOperation): void {
    for (const [f, key, value] of operation.accesses) {
      if (f === 'r') continue;
      const identity = identityOf(key);
      let byValue = this.#byKey.get(identity);
      if (byValue === undefined) this.#byKey.set(identity, (byValue = new Map()));
      const earlier = byValue.get(identityOf(value));
      if (earlier === undefined) this.size++;
      if (this.forgets || earlier?.outcome !== 'ok') byValue.set(identityOf(value), operation);
    }
  }

  forget(key: unknown, value: unknown): void {
    if (this.#byKey.get(identityOf(key))?.delete(identityOf(value)) === true) this.size--;
  }
}

/**
 * Validates a recorded history for the timestamp checks, which would otherwise silently skip any operation that they
 * cannot parse.
 */
export class TimestampedInput {
  readonly #workload: TransactionKind;
  readonly #open = new Map<number, Operation>();
  readonly #others = new Set<string>();
  #position = 0;
  #withoutTimestamp = 0;

  constructor(workload: TransactionKind) {
    this.#workload = workload;
  }

  /** @throws HistoryError for a transaction that does not fit the workload, or differs from its invocation */
  push(operation: Operation): void {
    const { process, type, f, value, key } = operation;
    const position = this.#position++;
    if (typeof process === 'string') return;
    if (key !== undefined)
      throw unexpectedKey(key, position, 'timestamp checks need values that are [key, value] pairs or lists of steps');
    if (type === 'invoke') return void this.#open.set(process, operation);
    const invoke = this.#open.get(process)!;
    this.#open.delete(process);
    if (type !== 'ok') return;
    if ((operation['commitTimestamp'] ?? operation['readTimestamp'] ?? null) === null) this.#withoutTimestamp++;
    const micros = microOperations(invoke, operation, this.#workload, position);
    if (micros === undefined) {
      if (keyAccessesOf(f, value).length === 0) this.#others.add(f);
      return;
    }
    assertSameMicroOperations(requestedSteps(invoke), micros, position);
    for (const micro of micros) validateMicroOperation(micro, this.#workload, position);
    if (micros !== value && !sameValue(micros, keyAccessesOf(f, value)))
      throw new HistoryError(`the completion of ${f} must repeat its [key, value]`, {
        operation: position,
        field: 'value',
      });
  }

  /** The assumptions about operations that the check cannot read. */
  get assumed(): readonly string[] {
    const missing = `${countOf(this.#withoutTimestamp, 'acknowledged operation')} without a timestamp had an unknown outcome`;
    return [
      ...[...this.#others].map((f) => `${f} is not a transaction and changed nothing`),
      ...(this.#withoutTimestamp === 0 ? [] : [missing]),
    ];
  }
}
