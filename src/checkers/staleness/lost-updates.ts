import { describeInvocation } from '../describe.ts';
import { clientOf, readTopology } from '../cluster/topology.ts';
import { finalInvocations } from '../cluster/final-phase.ts';
import type { Measure, Tradeoff } from '../guarantee.ts';
import { pairOf, resultOf, siblingsOf } from '../values.ts';
import { groupBy } from '../../group-by.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';

/** The cost of last-writer-wins: updates that lost against a concurrent one. */
export const LOST_UPDATES: Tradeoff = {
  name: 'lost-updates',
  meaning:
    'last updates of a key in one region that another update replaced unseen, out of all acknowledged last updates of keys with a final value',
  measure: measureLostUpdates,
};

/**
 * Counts the last update of each region per key as lost if the final value cannot have been meant to replace it. Keys
 * without a final value are left out: a cache may have dropped them.
 */
function measureLostUpdates(history: History): Measure {
  const topology = readTopology(history);
  const regions = topology?.homes.map((home) => topology.servers.find(({ name }) => name === home)?.region) ?? [];
  const regionOf = ({ invoke }: Invocation): string | undefined =>
    topology && regions[clientOf(topology, invoke.process)];
  const updates = history.of('write', 'cas', 'put', 'delete').filter(({ outcome }) => outcome !== 'fail');
  const writers = new Map(updates.map((update) => [valueOf(update), update]));
  const left = new Map(
    finalInvocations(history, 'get')
      .filter(({ outcome }) => outcome === 'ok')
      .map((read) => siblingsOf(resultOf(read)))
      .filter(([, [value = null]]) => value !== null)
      .map(([key, [value]]) => [canonicalText(key), writers.get(canonicalText([key, value]))]),
  );
  const last = [...groupBy(updates, (update) => `${keyOf(update)} ${regionOf(update)}`).values()]
    .flatMap((own) =>
      own.slice(-1).filter((update) => own.every((other) => other === update || isBefore(other, update))),
    )
    .filter((update) => update.outcome === 'ok' && left.has(keyOf(update)));
  const lost = last.filter((update) => !follows(left.get(keyOf(update)), update, writers));
  const [example] = lost;
  return {
    observed: lost.length,
    of: last.length,
    example:
      example === undefined ? undefined : `${describeInvocation(example)} was acknowledged, and is gone in the end`,
  };
}

/**
 * Whether the winner is an update, or comes after it. A blind write does if it began after the acknowledgement. A `cas`
 * names what it has seen, so it does only if the writer of that value does.
 */
function follows(
  winner: Invocation | undefined,
  update: Invocation,
  writers: ReadonlyMap<string, Invocation>,
): boolean {
  let writer = winner;
  // Values that were written twice could make a circle.
  for (let steps = 0; writer !== undefined && steps < writers.size; steps++) {
    if (writer === update) return true;
    const [key, written] = pairOf(writer.invoke);
    if (writer.invoke.f !== 'cas' || !Array.isArray(written)) return isBefore(update, writer);
    writer = writers.get(canonicalText([key, written[0]]));
  }
  return false;
}

function isBefore({ completion }: Invocation, { invoke }: Invocation): boolean {
  return (completion?.index ?? Infinity) < invoke.index;
}

function keyOf({ invoke }: Invocation): string {
  return canonicalText(pairOf(invoke)[0]);
}

function valueOf({ invoke }: Invocation): string {
  const [key, written] = pairOf(invoke);
  return canonicalText([key, invoke.f === 'cas' && Array.isArray(written) ? written[1] : written]);
}
