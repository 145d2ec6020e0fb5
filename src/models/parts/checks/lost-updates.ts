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

/** The cost of last-writer-wins: updates that lost against a concurrent one. */
export function lostUpdates(operations: KeyOperations): Tradeoff {
  return {
    name: 'lost-updates',
    meaning:
      "updates that a concurrent update overwrote, out of all acknowledged updates that were a region's last for a key with a final value",
    measure: (history) => measure(history, operations),
  };
}

/**
 * Counts the last update of each region per key as lost if the final value cannot have been meant to replace it. Keys
 * without a final value are left out: a cache may have dropped them.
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
 * Whether the winner is the update or comes after it. A blind write does if it began after the update completed. A
 * conditional write names the value that it saw, so it does only if the writer of that value does.
 */
function follows(winner: Access | undefined, update: Access, writers: ReadonlyMap<string, Access>): boolean {
  let writer = winner;
  // Values that were written twice could form a cycle.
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
