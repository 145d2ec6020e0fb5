import { acknowledgedAt, countPreceding, type Invocation } from 'capcheck/unstable/checkers';

/**
 * Returns a function that finds the write of a key that a fresh read must show: the last one to begin before the read
 * ended, provided that all earlier ones were acknowledged before it began. O(log writes) per read.
 *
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
