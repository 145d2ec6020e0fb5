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
    'last updates of a key in one region that are gone in the end, though acknowledged, out of all acknowledged last updates',
  measure: measureLostUpdates,
};

/**
 * Counts the last update of each region per key as lost if the final state holds another region's update that began
 * before this one was acknowledged. Such an update cannot have been meant to replace it.
 */
function measureLostUpdates(history: History): Measure {
  const topology = readTopology(history);
  const regionOf = ({ invoke }: Invocation): string | undefined =>
    topology?.quorums[clientOf(topology, invoke.process)];
  const updates = history.of('write', 'cas').filter(({ outcome }) => outcome !== 'fail');
  const writers = new Map(updates.map((update) => [valueOf(update), update]));
  const left = new Map(
    finalInvocations(history, 'get')
      .filter(({ outcome }) => outcome === 'ok')
      .map((read) => siblingsOf(resultOf(read)))
      .map(([key, [value]]) => [canonicalText(key), writers.get(canonicalText([key, value]))]),
  );
  const last = [...groupBy(updates, (update) => `${keyOf(update)} ${regionOf(update)}`).values()]
    .map((own) => own.filter((update) => own.every((other) => other === update || isBefore(other, update)))[0])
    .filter((update) => update?.outcome === 'ok');
  const lost = last.filter((update) => {
    const winner = update === undefined ? undefined : left.get(keyOf(update));
    return update !== undefined && winner !== undefined && winner !== update && !isBefore(update, winner);
  });
  const [example] = lost;
  return {
    observed: lost.length,
    of: last.length,
    example:
      example === undefined ? undefined : `${describeInvocation(example)} was acknowledged, and is gone in the end`,
  };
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
