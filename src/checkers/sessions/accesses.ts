import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { resultOf } from '../values.ts';

const READS = ['read', 'get'];

/** The operations on registers. All but the reads write: a `delete` null, a `cas` its new value. */
export const ACCESSES: readonly string[] = [...READS, 'write', 'put', 'delete', 'cas'];

/** A successful read of a register, or a write that may have taken effect. */
export interface Access {
  readonly operation: Invocation;
  readonly isRead: boolean;
  readonly key: unknown;
  /** Null for an absent key. Many deletes write that, so it does not tell its writer. */
  readonly value: unknown;
  /** The key as text. */
  readonly register: string;
  /** For a write, itself. For a read, the write of its value, if that is not null and began before the read ended. */
  readonly write: Invocation | undefined;
  /** For a read of null, the delete that may have taken effect last, of those that began before the read ended. */
  readonly lastDelete: Invocation | undefined;
}

/**
 * Reads the accesses in the order in which they can depend on each other: a write counts from its invocation, because its
 * client may continue without an answer; a read from its completion. A cache, whose servers state `entry-life`, may drop any
 * entry, so its misses are left out.
 *
 * @throws HistoryError if a value is written twice, because reads could not be attributed
 */
export function readAccesses(history: History): readonly Access[] {
  const isCache = history.observations('entry-life').length > 0;
  const lines = history.of(...ACCESSES).flatMap((operation) => {
    const isRead = READS.includes(operation.invoke.f);
    if (isRead ? operation.outcome !== 'ok' : operation.outcome === 'fail') return [];
    return { operation, isRead, line: isRead ? resultOf(operation) : operation.invoke };
  });
  const writers = new Map<string, Invocation>();
  const lastDeletes = new Map<string, Invocation>();
  const accesses: Access[] = [];
  for (const { operation, isRead, line } of lines.sort((a, b) => a.line.index - b.line.index)) {
    const [key, value] = accessOf(line);
    const register = canonicalText(key);
    const name = value === null ? undefined : `${register} ${canonicalText(value)}`;
    const lastDelete = name === undefined ? lastDeletes.get(register) : undefined;
    const writer = name === undefined ? undefined : writers.get(name);
    if (isRead) {
      if (value !== null || !isCache)
        accesses.push({ operation, isRead, key, value, register, write: writer, lastDelete });
      continue;
    }
    if (writer !== undefined)
      throw new HistoryError(`${show(value)} is written twice, so reads can't tell whose it was`, {
        operation: line.index,
        field: 'value',
      });
    if (name !== undefined) writers.set(name, operation);
    else if (lastDelete === undefined || acknowledgedAt(operation) > acknowledgedAt(lastDelete))
      lastDeletes.set(register, operation);
    accesses.push({ operation, isRead, key, value, register, write: operation, lastDelete: undefined });
  }
  return accesses;
}

/** The index of an update's acknowledgement; infinity if it has none, and may take effect at any time. */
export function acknowledgedAt(update: Invocation): number {
  return update.outcome === 'ok' ? resultOf(update).index : Infinity;
}

/**
 * The key, and the value that is read or written; the key is null if there is only one register. A `get` may return a list
 * of no or one value, and a `delete` may name only its key.
 *
 * @throws HistoryError for a `get` of several siblings, or a `cas` without two values
 */
export function accessOf(operation: Operation): readonly [key: unknown, value: unknown] {
  const { f, value = null, index } = operation;
  const isKeyed = isPair(value) && (f !== 'cas' || isPair(value[1]));
  const [key, held] = operation['key'] !== undefined ? [operation['key'], value] : isKeyed ? value : [null, value];
  if (f === 'delete') return [key ?? held, null];
  if (f === 'cas' && isPair(held)) return [key, held[1]];
  if (f === 'get' && Array.isArray(held) && held.length < 2) return [key, held[0] ?? null];
  if (f !== 'cas' && (f !== 'get' || !Array.isArray(held))) return [key, held];
  const expected = f === 'cas' ? '[old, new]' : 'at most one sibling';
  throw new HistoryError(`${show(value)} is no value of "${f}" of a register; expected ${expected}`, {
    operation: index,
    field: 'value',
  });
}

function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

/** Whether an operation can't change a register: it is about an index, an expiring session, or lists. */
export function isBesideRegisters({ invoke: { f, value } }: Invocation): boolean {
  if (f !== 'txn') return ['query', 'get-session', 'put-session'].includes(f);
  return (
    Array.isArray(value) && value.every((step) => Array.isArray(step) && ['r', 'append'].includes(String(step[0])))
  );
}
