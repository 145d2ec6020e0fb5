import {
  type Access,
  acknowledgedAt,
  canonicalText,
  clientOf,
  countPreceding,
  finalInvocations,
  findStaleReads,
  type History,
  identityOf,
  type Invocation,
  isAcknowledgedBefore,
  type KeyOperations,
  mayPrecede,
  type Measure,
  readAccesses,
  readTopology,
  sentence,
  type Tradeoff,
} from 'capcheck/unstable/checkers';

/** Measures the cost of last-writer-wins: updates that were overwritten by a concurrent update. */
export function lostUpdates(operations: KeyOperations): Tradeoff {
  return {
    name: 'lost-updates',
    meaning:
      "updates that a concurrent update overwrote, out of all acknowledged updates that were a region's last for a key with a final value",
    measure: (history) => measure(history, operations),
  };
}

/**
 * Looks at each region's last update to each key. The update counts as lost unless the key's final value comes from
 * that update or a later one. Keys without a final value are skipped, because a cache may have evicted them.
 */
function measure(history: History, operations: KeyOperations): Measure {
  const topology = readTopology(history);
  const regions = topology?.homes.map((home) => topology.servers.find(({ name }) => name === home)?.region) ?? [];
  const regionOf = ({ operation }: Access): string | undefined =>
    topology && regions[clientOf(topology, operation.invoke.process)];
  const { reads, writes } = readAccesses(history, operations);
  const updates = writes.filter(({ operation }) => operation.outcome !== 'fail');
  const writers = new Map(updates.map((update) => [canonicalText([update.key, update.value]), update]));
  const final = new Set(finalInvocations(history));
  const winners = new Map(
    reads
      .filter(({ operation, value }) => final.has(operation) && value !== null)
      .map(({ key, value }) => [identityOf(key), writers.get(canonicalText([key, value]))]),
  );
  const last = [...Map.groupBy(updates, (update) => `${canonicalText(update.key)} ${regionOf(update)}`).values()]
    .flatMap((own) =>
      own.slice(-1).filter((update) => own.every((other) => other === update || isBefore(other, update))),
    )
    .filter(({ operation, key }) => operation.outcome === 'ok' && winners.has(identityOf(key)));
  const lost = last.filter((update) => !follows(winners.get(identityOf(update.key)), update, writers));
  const example = lost[0] && sentence`${lost[0].operation} was acknowledged, but a concurrent update overwrote it`;
  return { observed: lost.length, of: last.length, example };
}

/**
 * Whether `winner` is `update` itself or a later write. An unconditional write is later if it began after `update`
 * completed. For a conditional write, the same test is applied to the write that produced its expected value.
 */
function follows(winner: Access | undefined, update: Access, writers: ReadonlyMap<string, Access>): boolean {
  let writer = winner;
  // Limit the number of steps, because a value that was written twice could form a cycle.
  for (let steps = 0; writer !== undefined && steps < writers.size; steps++) {
    if (writer === update) return true;
    if (writer.expected === undefined) return isBefore(update, writer);
    writer = writers.get(canonicalText([writer.key, writer.expected]));
  }
  return false;
}

function isBefore(first: Access, second: Access): boolean {
  return !mayPrecede(second.operation, first.operation);
}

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
