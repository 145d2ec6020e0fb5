import { identityOf, sameValue } from '../../history/canonical.ts';
import type { Outcome } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { scalarsOf } from '../../history/mentions.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import { unexpectedKey } from '../core/operations/validated.ts';
import {
  assertSameMicroOperations,
  isSame,
  microOperations,
  requestedSteps,
  validateMicroOperation,
} from '../isolation/micro-operations.ts';
import type { TransactionKind } from '../isolation/transactions.ts';
import type { TimestampLevel } from './level.ts';
import type { StoreTimestamp, TimestampScale } from './timestamp.ts';

export type KeyAccess = readonly [f: 'r' | 'w' | 'append', key: unknown, value: unknown];

/** An operation to check. Only acknowledged operations have a timestamp. */
export interface TimestampedOperation {
  /** A sequence number that increases in invocation order. */
  readonly number: number;
  invoke: Operation;
  /** The position of the invocation in the history. */
  readonly invokedAt: number;
  // `completeOperation` sets the remaining fields.
  completion: Operation | undefined;
  outcome: Outcome;
  /** The position of the completion; `Infinity` unless the outcome is `ok`. */
  completedAt: number;
  kind: 'read-write' | 'strong-read' | 'stale-read';
  /** NaN if the operation has no timestamp. */
  timestamp: StoreTimestamp;
  /** `startTimestamp`, the snapshot that a read-write transaction read under snapshot isolation; otherwise NaN. */
  start: StoreTimestamp;
  accesses: readonly KeyAccess[];
}

/**
 * Extracts the reads and writes of a single-key operation or a transaction. Returns an empty list for any other
 * operation, so only its timestamp is checked.
 */
function keyAccessesOf(f: string, value: unknown): readonly KeyAccess[] {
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
export function beginOperation(number: number, invoke: Operation, invokedAt: number): TimestampedOperation {
  return {
    number,
    invoke,
    invokedAt,
    completion: undefined,
    outcome: 'info',
    completedAt: Infinity,
    kind: 'read-write',
    timestamp: NaN,
    start: NaN,
    accesses: keyAccessesOf(invoke.f, invoke.value),
  };
}

/**
 * @returns the field that has the operation's timestamp, if it has one
 * @throws HistoryError if a timestamp is invalid or missing
 */
export function completeOperation(
  operation: TimestampedOperation,
  completion: Operation,
  position: number,
  level: TimestampLevel,
  scale: TimestampScale,
): TimestampField | undefined {
  operation.completion = completion;
  if (completion.type === 'fail') operation.outcome = 'fail';
  if (completion.type !== 'ok') return undefined;
  operation.accesses = keyAccessesOf(completion.f, completion.value);
  const field = timestampFieldOf(completion, operation.accesses, position, level);
  if (field === undefined) return undefined;
  // The completion repeats the steps, so a long history needs to keep only one copy of them.
  if (operation.accesses.length > 0) operation.invoke = { ...operation.invoke, value: completion.value };
  operation.timestamp = scale.convert(completion[field], { operation: position, field });
  const start = completion['startTimestamp'] ?? null;
  if (start !== null && level.base === 'snapshot-isolation')
    operation.start = scale.convert(start, { operation: position, field: 'startTimestamp' });
  operation.outcome = 'ok';
  operation.completedAt = position;
  if (field !== 'commitTimestamp')
    operation.kind = isStrongRead(operation.invoke, completion, level) ? 'strong-read' : 'stale-read';
  return field;
}

export type TimestampField = 'commitTimestamp' | 'readTimestamp' | 'startTimestamp';

/**
 * The field that places an acknowledged operation in the store's order. Undefined for an operation that has neither
 * field and accesses no key, such as an administrative command.
 *
 * @throws HistoryError if the operation lacks its timestamp
 */
function timestampFieldOf(
  completion: Operation,
  accesses: readonly KeyAccess[],
  position: number,
  { base }: TimestampLevel,
): TimestampField | undefined {
  const { commitTimestamp, readTimestamp, startTimestamp } = completion;
  const writes = accesses.some(isWrite);
  const hasSnapshot = !writes && (readTimestamp ?? null) !== null;
  if (hasSnapshot && accesses.length > 0) return 'readTimestamp';
  if ((commitTimestamp ?? null) !== null) return 'commitTimestamp';
  if (hasSnapshot) return 'readTimestamp';
  if (accesses.length === 0 && commitTimestamp === undefined && readTimestamp === undefined) return undefined;
  // Under snapshot isolation, every transaction reads at its start.
  if (!writes && base === 'snapshot-isolation' && (startTimestamp ?? null) !== null) return 'startTimestamp';
  const isRead = !writes && (accesses.length > 0 || commitTimestamp === undefined);
  throw missingTimestamp(completion, isRead ? 'readTimestamp' : 'commitTimestamp', position);
}

export function missingTimestamp(completion: Operation, field: TimestampField, position: number): HistoryError {
  const state = completion[field] === null ? 'null' : 'missing';
  const advice =
    field === 'commitTimestamp'
      ? 'the timestamp at which it committed, or the type "info" if its outcome is unknown'
      : 'the timestamp of the snapshot that it read';
  return new HistoryError(`is ${state}; an acknowledged ${completion.f} needs ${advice}`, {
    operation: position,
    field,
  });
}

export function isWrite(access: KeyAccess): boolean {
  return access[0] !== 'r';
}

export function sameElements(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = a.length - 1; i >= 0; i--) if (!isSame(a[i], b[i])) return false;
  return true;
}

const NOTHING: readonly KeyAccess[] = [];

/** The writes of a key among the first `count` accesses of an operation. */
export function ownWrites(accesses: readonly KeyAccess[], count: number, key: unknown): readonly KeyAccess[] {
  let own: KeyAccess[] | undefined;
  for (let i = 0; i < count; i++)
    if (isWrite(accesses[i]!) && isSame(accesses[i]![1], key)) (own ??= []).push(accesses[i]!);
  return own ?? NOTHING;
}

/**
 * Whether a read-only operation must respect the order of the level.
 *
 * @throws HistoryError if its `strong` is not a boolean
 */
function isStrongRead(invoke: Operation, completion: Operation, { isStrong }: TimestampLevel): boolean {
  if (isStrong === undefined) return true;
  const strong = completion['strong'] ?? invoke['strong'] ?? isStrong(invoke.f);
  if (typeof strong === 'boolean') return strong;
  const { index } = strong === completion['strong'] ? completion : invoke;
  throw new HistoryError(`is ${show(strong)}; expected true or false`, { operation: index, field: 'strong' });
}

/** The index that cites an operation: its completion's, or its invocation's if it has none. */
export function indexOf({ completion, invoke }: TimestampedOperation): number {
  return (completion ?? invoke).index;
}

export function name(operation: TimestampedOperation): Sentence {
  return cite.transaction(indexOf(operation));
}

/** `T8 (client 2, commit timestamp 1500)`. */
export function introduceTimestamped(operation: TimestampedOperation): Sentence {
  return sentence`${name(operation)} (${cite.client(operation.invoke.process)}, ${describeTimestamps(operation)})`;
}

function describeTimestamps(operation: TimestampedOperation): Sentence {
  const { outcome, kind, completion } = operation;
  if (outcome !== 'ok') return outcome === 'fail' ? sentence`failed` : sentence`timestamp unknown`;
  if (kind !== 'read-write') return sentence`read timestamp ${citeTimestamp(operation)}`;
  const commit = sentence`commit timestamp ${citeTimestamp(operation)}`;
  if ((completion?.['startTimestamp'] ?? null) === null) return commit;
  return sentence`start timestamp ${citeTimestamp(operation, 'startTimestamp')}, ${commit}`;
}

/** Cites a timestamp in its recorded form. Only integers below 2^53 can be microseconds, so others get no unit. */
export function citeTimestamp(
  { completion, kind }: TimestampedOperation,
  field: TimestampField = kind === 'read-write' ? 'commitTimestamp' : 'readTimestamp',
): Sentence {
  const recorded = completion?.[field] ?? completion?.['startTimestamp'];
  return typeof recorded === 'number' ? cite.timestamp(recorded) : cite.literal(recorded);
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
  /** The operations that may have taken effect, but have no known accesses, by each scalar of their arguments. */
  readonly #unread = new Map<string, Operation[]>();
  #unindexed: readonly TimestampedOperation[] | undefined;

  /**
   * @param operations a complete history, which is indexed on first use. If omitted, the caller maintains the index
   *   with `add` and `forget`.
   */
  constructor(operations?: readonly TimestampedOperation[]) {
    this.forgets = operations === undefined;
    this.#unindexed = operations;
  }

  /**
   * Finds the writer of a value. If a complete history has several, returns the first one that was acknowledged.
   *
   * @throws HistoryError if only an operation of an unknown kind may have written it
   */
  find(key: unknown, value: unknown): TimestampedOperation | undefined {
    for (const operation of this.#unindexed ?? []) {
      this.add(operation);
      if (operation.accesses.length === 0 && operation.outcome !== 'fail') this.#addUnread(operation.invoke);
    }
    this.#unindexed = undefined;
    const writer = this.#byKey.get(identityOf(key))?.get(identityOf(value));
    if (writer === undefined && this.#unread.size > 0) this.#refuseUnread(key, value);
    return writer;
  }

  #addUnread(invoke: Operation): void {
    for (const { text } of scalarsOf(invoke.value))
      if (this.#unread.get(text)?.push(invoke) === undefined) this.#unread.set(text, [invoke]);
  }

  #refuseUnread(key: unknown, value: unknown): void {
    const wanted = scalarsOf([value, key]).map(({ text }) => text);
    const suspect = this.#unread
      .get(wanted[0] ?? '')
      ?.find((invoke) => wanted.every((text) => scalarsOf(invoke.value).some((own) => own.text === text)));
    if (suspect === undefined || value === null) return;
    throw new HistoryError(
      `${suspect.f} may have written ${show(value)} to key ${show(key)}, but is not a write, append or cas of a [key, value]. Say which it is, as with ${quotedFlag('--rename', `${suspect.f}=write`)}`,
      { operation: suspect.index, field: 'f' },
    );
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
  /** The last invocation of each process. */
  readonly #invoked = new Map<number, Operation>();
  readonly #assumed = new Set<string>();
  #position = 0;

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
    if (type === 'invoke') return void this.#invoked.set(process, operation);
    const invoke = this.#invoked.get(process)!;
    const isTimed = (operation['commitTimestamp'] ?? operation['readTimestamp'] ?? null) !== null;
    if (type === 'info' && isTimed)
      this.#assumed.add('an operation that timed out may commit at another timestamp than it recorded');
    if (type !== 'ok') return;
    const micros = microOperations(invoke, operation, this.#workload, position);
    if (micros === undefined) {
      if (keyAccessesOf(f, value).length > 0) return;
      if (isTimed && Array.isArray(value) && value.length === 2)
        throw new HistoryError(
          `${f} has a timestamp and a [key, value], but is not a read, write, append or cas. Say which it is, as with ${quotedFlag('--rename', `${f}=read`)}`,
          { operation: position, field: 'f' },
        );
      this.#assumed.add(`${f} is not a transaction and changed nothing`);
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
    return [...this.#assumed];
  }
}
