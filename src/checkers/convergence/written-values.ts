import type { Access } from '../core/operations/accesses.ts';
import { acknowledgedAt } from '../core/operations/precedence.ts';

/** What the writes of one key can have stored, and from which index of the history on. */
export interface WrittenValues {
  /** Whether the key can have had a value before an index. */
  readonly mayHold: (value: unknown, index: number) => boolean;
  /** Whether a write can have taken effect before an index. */
  readonly mayApply: (write: Access, index: number) => boolean;
}

/**
 * A write can take effect once it has begun. A conditional one must also wait until the key can have the value that it
 * expects, which has to be before its acknowledgment. O(writes).
 *
 * @param writes in the order of their invocations, without failed ones
 * @param idOf maps a value to the number by which it is compared
 * @param needsNoWrite whether the key can have a value although nobody wrote it
 */
export function writtenValues(
  writes: readonly Access[],
  idOf: (value: unknown) => number,
  needsNoWrite: (value: unknown) => boolean,
): WrittenValues {
  const heldSince = new Map<number, number>();
  const appliedSince = new Map<Access, number>();
  const conditional = writes.filter(({ expected }) => expected !== undefined);
  const expecting = Map.groupBy(conditional, ({ expected }) => idOf(expected));
  const mayHold = (value: unknown, index: number): boolean =>
    (heldSince.get(idOf(value)) ?? Infinity) < index || needsNoWrite(value);
  for (const write of writes) {
    if (write.expected !== undefined && !mayHold(write.expected, Infinity)) continue;
    const now = write.operation.invoke.index;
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
  const startOf = (write: Access): number =>
    write.expected === undefined ? write.operation.invoke.index : (appliedSince.get(write) ?? Infinity);
  return { mayHold, mayApply: (write, index) => startOf(write) < index };
}
