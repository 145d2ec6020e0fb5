import { canonicalText } from '../../../history/canonical.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { show } from '../../../history/history-error.ts';
import { type Access, type KeyOperations, readAccesses } from './accesses.ts';
import { acknowledgedAt } from './precedence.ts';
import { valueError } from './values.ts';

/**
 * A register access, linked to the write that produced its value. The access is either a successful read or a write
 * that may have taken effect.
 */
export interface TracedAccess extends Access {
  readonly isRead: boolean;
  /** The key as canonical text. */
  readonly register: string;
  /**
   * The write that produced the value, which for a write is the operation itself. Undefined for a read that returned
   * null, or that ended before any write of its value began.
   */
  readonly write: Invocation | undefined;
  /** For a read of null: the delete that may have taken effect last, among deletes invoked before the read ended. */
  readonly lastDelete: Invocation | undefined;
}

/**
 * Traces each read to its write. Accesses are in the order in which they can depend on each other: a write counts from
 * its invocation, because it may be read before it completes, and a read from its completion.
 *
 * @throws HistoryError for an unknown operation, or if a value other than null is written to a key twice
 */
export function traceAccesses(history: History, operations: KeyOperations): readonly TracedAccess[] {
  if (!VIEWS.has(operations)) VIEWS.set(operations, (given) => trace(given, operations));
  return history.view(VIEWS.get(operations)!);
}

/** Caches one view function per `KeyOperations`, so that checks with the same operations trace a history only once. */
const VIEWS = new WeakMap<KeyOperations, (history: History) => readonly TracedAccess[]>();

function trace(history: History, operations: KeyOperations): readonly TracedAccess[] {
  const { reads, writes } = readAccesses(history, operations);
  const events = [
    ...writes
      .filter(({ operation }) => operation.outcome !== 'fail')
      .map((access) => ({ access, isRead: false, index: access.operation.invoke.index })),
    ...reads.map((access) => ({ access, isRead: true, index: acknowledgedAt(access.operation) })),
  ].sort((a, b) => a.index - b.index);
  const writers = new Map<string, Invocation>();
  const lastDeletes = new Map<string, Invocation>();
  return events.map(({ access: { operation, key, value }, isRead }) => {
    const register = canonicalText(key);
    const name = value === null ? undefined : `${register} ${canonicalText(value)}`;
    const lastDelete = name === undefined ? lastDeletes.get(register) : undefined;
    const write = name === undefined ? undefined : writers.get(name);
    if (isRead) return { operation, isRead, key, value, register, write, lastDelete };
    if (write !== undefined)
      throw valueError(
        operation.invoke,
        `${show(value)} is written twice; values must be unique to trace reads to writes`,
      );
    if (name !== undefined) writers.set(name, operation);
    else if (lastDelete === undefined || acknowledgedAt(operation) > acknowledgedAt(lastDelete))
      lastDeletes.set(register, operation);
    return { operation, isRead, key, value, register, write: operation, lastDelete: undefined };
  });
}
