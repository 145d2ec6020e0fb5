import {
  cite,
  clientOf,
  fieldsOf,
  finalInvocations,
  finalPhaseStart,
  Findings,
  groupBy,
  type Guarantee,
  type History,
  type Invocation,
  plannedSetting,
  readCore,
  readTopology,
  resultOf,
  sentence,
  type Verdict,
  verdictOf,
  withEvidence,
} from 'capcheck/unstable/checkers';
import { keyOf, PUTS, throttledAttemptsOf } from './no-needless-throttling.ts';

/**
 * @param parameters the maximum rate error of the clocks that refill token buckets
 * @param partitionsFrom the lowest key of each partition of a new table
 */
export function enforcedCapacity(
  parameters: { readonly clockErrorPercent: number },
  partitionsFrom: readonly string[],
): Guarantee {
  return {
    name: 'enforced-capacity',
    promise: 'Without faults, neither a region nor a partition accepts more writes than its capacity.',
    evidence: 'white-box',
    parameters,
    anomalies: { 'accepted-above-capacity': 'A region or a partition accepted more writes than its capacity allows.' },
    check: (history) => check(history, parameters.clockErrorPercent / 100, partitionsFrom),
  };
}

/**
 * Counts the successful writes in every interval of the final phase. A bucket holds one second of writes. Under faults
 * there is no limit: routers proceed without an answer from admission control, and restarts refill buckets. O(writes³).
 */
function check(history: History, clockError: number, partitionsFrom: readonly string[]): Verdict {
  const isHealed = readCore(history) === undefined;
  const writes = isHealed ? finalInvocations(history, ...PUTS).filter(({ outcome }) => outcome === 'ok') : [];
  const exercised = { writes: writes.length, throttled: writes.filter((it) => throttledAttemptsOf(it) > 0).length };
  const findings = new Findings();
  const limit = (own: readonly Invocation[], setting: string, buckets: number): void => {
    const perSecond = plannedSetting(history, setting);
    for (const first of own)
      for (const last of own) {
        const inside = own.filter(
          (it) => it.invoke.index >= first.invoke.index && resultOf(it).index <= resultOf(last).index,
        );
        const micros = (resultOf(last).time - first.invoke.time) / 1000;
        if (inside.length === 0 || inside.length <= perSecond * (buckets + (micros / 1e6) * (1 + clockError))) continue;
        return findings.add('accepted-above-capacity', () =>
          withEvidence(
            sentence`${cite.count(inside.length, 'write')} succeeded within ${cite.duration(micros)}, from ${first} to ${last}, although ${setting} is ${perSecond}.`,
            ...inside,
          ),
        );
      }
  };
  const topology = readTopology(history);
  const splits = history.observations('partition-split').map((split) => String(fieldsOf(split, '{ at }')['at']));
  const lows = [...partitionsFrom, ...splits].sort();
  const partitionOf = (write: Invocation): string | undefined => lows.findLast((low) => low <= keyOf(write));
  for (const own of groupBy(writes, ({ invoke }) => topology?.quorums[clientOf(topology, invoke.process)]).values()) {
    limit(own, 'writesPerSecond', 1);
    for (const part of groupBy(own, partitionOf).values())
      limit(part, 'partitionWritesPerSecond', 1 + countNewLeaders(history));
  }
  return verdictOf(findings.all(), exercised, exercised.throttled === 0 ? 'no final write was throttled' : undefined);
}

/** The elections and splits of the final phase. Each may bring a full bucket into use. */
function countNewLeaders(history: History): number {
  const start = finalPhaseStart(history) ?? Infinity;
  const terms = groupBy(history.observations('lease'), (lease) => {
    const { group, ballot } = fieldsOf(lease, '{ group, ballot }');
    return `${String(group)} ${String(ballot)}`;
  });
  const changes = [...[...terms.values()].map(([first]) => first!), ...history.observations('partition-split')];
  return changes.filter(({ index }) => index > start).length;
}
