import {
  type Access,
  canonicalText,
  clientOf,
  finalInvocations,
  groupBy,
  type History,
  identityOf,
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
  const last = [...groupBy(updates, (update) => `${canonicalText(update.key)} ${regionOf(update)}`).values()]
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
