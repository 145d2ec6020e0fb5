import { cite, type Sentence, sentence } from '../../text/sentence.ts';
import { identityOf } from '../../history/canonical.ts';
import { add, type Integer, isInteger } from '../integer.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { History, Outcome } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';

export type Access = readonly [f: 'r' | 'w' | 'append', key: unknown, value: unknown];

/**
 * An operation to check. An acknowledged one has a timestamp in integer microseconds. Others have none: they failed, or
 * their outcome is unknown (`info`). Acknowledged operations without a timestamp count as `info`.
 */
export interface TimestampedOperation {
  /** Position among all operations that are checked. */
  readonly number: number;
  readonly invoke: Operation;
  readonly completion: Operation | undefined;
  readonly outcome: Outcome;
  /** Positions in the history; `Infinity` if there is no known end. */
  readonly invokedAt: number;
  readonly completedAt: number;
  readonly kind: 'read-write' | 'strong-read' | 'stale-read';
  /** Converts and formats the timestamps of this history. */
  readonly scale: TimestampScale;
  /** NaN if the operation has none. */
  readonly timestamp: number;
  /** `startTimestamp`, the snapshot that a read-write transaction read; NaN if there is none. */
  readonly start: number;
  readonly accesses: readonly Access[];
}

/**
 * The reads and writes of single-key operations and transactions. Empty for other operations, of which only timestamps
 * are checked.
 */
export function accessesOf(f: string, value: unknown): readonly Access[] {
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

function isAccess(value: unknown): value is Access {
  return Array.isArray(value) && (value[0] === 'r' || value[0] === 'w' || value[0] === 'append');
}

/**
 * All operations to check, in the order of their invocations: acknowledged ones with `commitTimestamp` or
 * `readTimestamp`, and those of other outcomes, whose writes reads may have seen.
 *
 * @param strongReads names of read-only operations that must respect real time; a boolean field `strong` on an
 * operation overrides it
 * @throws HistoryError if a timestamp is not an integer
 */
export function readTimestamped(
  { operations, pairs }: History,
  strongReads: ReadonlySet<string>,
): TimestampedOperation[] {
  const found: TimestampedOperation[] = [];
  const scale = new TimestampScale();
  for (let position = 0; position < operations.length; position++) {
    const invoke = operations[position]!;
    if (invoke.type !== 'invoke' || typeof invoke.process !== 'number') continue;
    const completedAt = pairs[position]!;
    const completion = operations[completedAt];
    const outcome = completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
    const source = outcome === 'ok' ? completion! : invoke;
    const commit = outcome === 'ok' ? scale.of(source, 'commitTimestamp', completedAt) : NaN;
    const read = outcome === 'ok' && Number.isNaN(commit) ? scale.of(source, 'readTimestamp', completedAt) : NaN;
    const timestamp = Number.isNaN(commit) ? read : commit;
    const committed = outcome === 'ok' && Number.isNaN(timestamp) ? 'info' : outcome;
    const strong = source['strong'] ?? invoke['strong'] ?? strongReads.has(invoke.f);
    found.push({
      number: found.length,
      invoke,
      completion,
      outcome: committed,
      invokedAt: position,
      completedAt: committed === 'info' ? Infinity : completedAt,
      kind: Number.isNaN(read) ? 'read-write' : strong === true ? 'strong-read' : 'stale-read',
      scale,
      timestamp,
      start: outcome === 'ok' ? scale.of(source, 'startTimestamp', completedAt) : NaN,
      accesses: accessesOf(source.f, source.value),
    });
  }
  return found;
}

/**
 * Converts the timestamps of one history to numbers. If the first is beyond 2^53, such as nanoseconds since 1970, each
 * is stored as its distance from the first.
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
export function introduce(operation: TimestampedOperation): Sentence {
  return sentence`${name(operation)} (${cite.client(operation.invoke.process)}, ${describeTimestamps(operation)})`;
}

function describeTimestamps({ outcome, kind, timestamp, start, scale }: TimestampedOperation): Sentence {
  if (outcome !== 'ok') return outcome === 'fail' ? sentence`failed` : sentence`timestamp unknown`;
  if (kind !== 'read-write') return sentence`read timestamp ${scale.cite(timestamp)}`;
  const commit = sentence`commit timestamp ${scale.cite(timestamp)}`;
  return Number.isNaN(start) ? commit : sentence`start timestamp ${scale.cite(start)}, ${commit}`;
}

/** Finds the operation that wrote a value to a key. */
export interface WriterIndex {
  /** If several operations wrote the value, the acknowledged one. */
  find(key: unknown, value: unknown): TimestampedOperation | undefined;
  /** Whether the index drops writers of overwritten values. If it does, a missing writer may have existed. */
  readonly forgets: boolean;
}

/** An index of all writes, built on first use. */
export class Writers implements WriterIndex {
  readonly forgets = false;
  readonly #operations: readonly TimestampedOperation[];
  #byKey: Map<unknown, Map<unknown, TimestampedOperation>> | undefined;

  constructor(operations: readonly TimestampedOperation[]) {
    this.#operations = operations;
  }

  find(key: unknown, value: unknown): TimestampedOperation | undefined {
    this.#byKey ??= this.#build();
    return this.#byKey.get(identityOf(key))?.get(identityOf(value));
  }

  #build(): Map<unknown, Map<unknown, TimestampedOperation>> {
    const byKey = new Map<unknown, Map<unknown, TimestampedOperation>>();
    for (const operation of this.#operations) {
      for (const [f, key, value] of operation.accesses) {
        if (f === 'r') continue;
        const identity = identityOf(key);
        let byValue = byKey.get(identity);
        if (byValue === undefined) byKey.set(identity, (byValue = new Map()));
        if (byValue.get(identityOf(value))?.outcome !== 'ok') byValue.set(identityOf(value), operation);
      }
    }
    return byKey;
  }
}
