import { identityOf } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import type { Access } from '../core/operations/accesses.ts';
import { acknowledgedAt } from '../core/operations/precedence.ts';

/**
 * The writes of one key that did not fail, in the order of their invocations. Their indices are columns, because the
 * entries of one key are scattered over the memory of a history, where they are slow to visit.
 */
export interface KeyWrites {
  readonly writes: Access[];
  readonly starts: number[];
  /** The index from which a write must have taken effect; Infinity if it need not. */
  readonly dueAt: number[];
}

export function noWrites(): KeyWrites {
  return { writes: [], starts: [], dueAt: [] };
}

/** Groups the writes by the identities of their keys. */
export function writesByKey(
  writes: readonly Access[],
  isDurable: (write: Invocation) => boolean,
): ReadonlyMap<unknown, KeyWrites> {
  const byKey = new Map<unknown, KeyWrites>();
  for (const write of writes) {
    const { key, operation } = write;
    if (operation.outcome === 'fail') continue;
    const ofKey = byKey.getOrInsertComputed(identityOf(key), noWrites);
    ofKey.writes.push(write);
    ofKey.starts.push(operation.invoke.index);
    ofKey.dueAt.push(isDurable(operation) ? acknowledgedAt(operation) : Infinity);
  }
  return byKey;
}

/** What the writes of one key can have stored, and from which index of the history on. */
export interface WrittenValues {
  /** Whether the key can have had a value before an index. */
  readonly mayHold: (value: unknown, index: number) => boolean;
  /** Whether the write at a position of the `KeyWrites` can have taken effect before an index. */
  readonly mayApply: (position: number, index: number) => boolean;
}

/**
 * A write can take effect once it has begun. A conditional one must also wait until the key can have the value that it
 * expects, which has to be before its acknowledgment. O(writes).
 *
 * @param isRemoval whether a write stores nothing
 * @param idOf maps a value to the number by which it is compared
 * @param needsNoWrite whether the key can have a value although nobody wrote it
 */
export function writtenValues(
  { writes, starts }: KeyWrites,
  isRemoval: (write: Access) => boolean,
  idOf: (value: unknown) => number,
  needsNoWrite: (value: unknown) => boolean,
): WrittenValues {
  const heldSince = new Map<number, number>();
  const appliedSince = new Map<Access, number>();
  const conditional = writes.filter((write) => write.expected !== undefined && !isRemoval(write));
  const expecting = Map.groupBy(conditional, ({ expected }) => idOf(expected));
  const mayHold = (value: unknown, index: number): boolean =>
    (heldSince.get(idOf(value)) ?? Infinity) < index || needsNoWrite(value);
  for (const [position, write] of writes.entries()) {
    if (isRemoval(write) || (write.expected !== undefined && !mayHold(write.expected, Infinity))) continue;
    const now = starts[position]!;
    const ready = [write];
    for (const next of ready) {
      if (next.expected !== undefined) appliedSince.set(next, now);
      const id = idOf(next.value);
      if (heldSince.has(id)) continue;
      heldSince.set(id, now);
      for (const one of expecting.get(id) ?? [])
        if (!appliedSince.has(one) && one.operation.invoke.index <= now && now < acknowledgedAt(one.operation))
          ready.push(one);
    }
  }
  const startOf = (position: number): number =>
    writes[position]!.expected === undefined ? starts[position]! : (appliedSince.get(writes[position]!) ?? Infinity);
  return { mayHold, mayApply: (position, index) => startOf(position) < index };
}
