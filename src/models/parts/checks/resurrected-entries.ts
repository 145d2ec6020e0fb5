import {
  type Access,
  acknowledgedAt,
  findStaleReads,
  type History,
  identityOf,
  isAcknowledgedBefore,
  type KeyOperations,
  readAccesses,
  sentence,
  type Tradeoff,
} from 'capcheck/unstable/checkers';

/**
 * Measures how often a deleted value reappears. This is the cost of acknowledging a delete before every replica has it.
 */
export function resurrectedEntries(operations: KeyOperations): Tradeoff {
  return {
    name: 'resurrected-entries',
    meaning: 'deletes after which a read returns an earlier value of the key, out of all acknowledged deletes',
    measure(history) {
      const { writes } = readAccesses(history, operations);
      const deletes = writes.filter(({ operation, value }) => operation.outcome === 'ok' && value === null);
      const undone = deletes.length === 0 ? [] : findUndone(history, operations, deletes);
      const example =
        undone[0] && sentence`${undone[0].operation} was acknowledged, but a later read returned an earlier value`;
      return { observed: undone.length, of: deletes.length, example };
    },
  };
}

/**
 * Returns the deletes after which a read still returned an older value. Visits the deletes in order, and tracks each
 * key's latest stale read of a value that predates the current delete.
 */
function findUndone(history: History, operations: KeyOperations, deletes: readonly Access[]): readonly Access[] {
  const pending = findStaleReads(history, { versions: 0 }, { operations }, 'acknowledgement')
    .stale.flatMap(({ read, source }) => (source === undefined || read.value === null ? [] : { read, source }))
    .sort((a, b) => acknowledgedAt(b.source) - acknowledgedAt(a.source));
  const readAt = new Map<unknown, number>();
  return deletes.filter(({ operation, key }) => {
    while (pending.length > 0 && isAcknowledgedBefore(pending.at(-1)!.source, operation)) {
      const { read } = pending.pop()!;
      readAt.set(identityOf(read.key), Math.max(readAt.get(identityOf(read.key)) ?? 0, read.operation.invoke.index));
    }
    return acknowledgedAt(operation) < (readAt.get(identityOf(key)) ?? 0);
  });
}
