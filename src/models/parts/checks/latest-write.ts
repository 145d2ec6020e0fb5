import { acknowledgedAt, countPreceding, type Invocation } from 'capcheck/unstable/checkers';

/**
 * Returns a function that finds the write whose value an up-to-date read must return. This is the last write to the key
 * that began before the read ended. If an earlier write was still unacknowledged when that write began, their order is
 * unknown and the function returns undefined. O(log writes) per read.
 * @param byKey the writes that did not fail, in invocation order
 */
export function latestWrites<Write extends { readonly operation: Invocation }>(
  byKey: ReadonlyMap<string, readonly Write[]>,
): (key: string, read: Invocation) => Write | undefined {
  const uncontested = new Set<Write>();
  for (const writes of byKey.values()) {
    let settledAt = -Infinity;
    for (const write of writes) {
      if (settledAt < write.operation.invoke.index) uncontested.add(write);
      settledAt = Math.max(settledAt, acknowledgedAt(write.operation));
    }
  }
  return (key, read) => {
    const writes = byKey.get(key) ?? [];
    const last = writes[countPreceding(writes, read) - 1];
    return last !== undefined && uncontested.has(last) ? last : undefined;
  };
}
