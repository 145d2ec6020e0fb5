import { partitionPoint } from '../../binary-search.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { Measure, Tradeoff } from '../guarantee.ts';
import { readDeclarations } from './declarations.ts';
import type { History } from '../../history/history.ts';

/** The cost of a failure detector with a short timeout. */
export const FALSE_DEATHS: Tradeoff = {
  name: 'false-deaths',
  meaning: 'nodes that were declared dead while they ran, out of all that were declared dead',
  measure: measureFalseDeaths,
};

/** This and `DETECTION_TIME` follow Chen, Toueg and Aguilera, "On the Quality of Service of Failure Detectors", 2002. */
export const FALSE_DEATH_RATE: Tradeoff = {
  name: 'false-death-rate',
  meaning: 'declarations that a running node is dead, per second until the heal',
  rate: (perSecond) => `${Math.round(perSecond * 3600)} an hour`,
  measure(history) {
    const end = history.nemesis().find(({ f }) => f === 'heal') ?? history.operations.at(-1);
    return { ...measureFalseDeaths(history), of: Math.round((end?.time ?? 0) / 1e9) };
  },
};

/** The cost of a failure detector with a long timeout. */
export const DETECTION_TIME: Tradeoff = {
  name: 'detection-time',
  meaning: 'milliseconds from the failure of a node until it was first declared dead, per detected failure',
  rate: (millis) => `${(millis / 1000).toFixed(1)} s on average`,
  measure: measureDetectionTime,
};

function measureDetectionTime(history: History): Measure {
  const { states = [], topology } = Cluster.of(history) ?? {};
  const statesAlive = new Map(
    topology?.servers.map(({ name }, nth) => [name, states.filter(({ live }) => live[nth] === 1)]),
  );
  const millisByFailure = new Map<string, number>();
  let example: string | undefined;
  for (const { member, index, nanos } of readDeclarations(history)) {
    const alive = statesAlive.get(member) ?? [];
    const lastAlive = alive[partitionPoint(0, alive.length, (nth) => alive[nth]!.from < index) - 1];
    const failure = `${member} ${lastAlive?.until}`;
    if (lastAlive === undefined || lastAlive.until > index || millisByFailure.has(failure)) continue;
    const millis = Math.round((nanos - lastAlive.untilNanos) / 1e6);
    millisByFailure.set(failure, millis);
    example ??= `${member} was declared dead ${millis} ms after it had stopped (operation ${index})`;
  }
  return {
    observed: [...millisByFailure.values()].reduce((sum, millis) => sum + millis, 0),
    of: millisByFailure.size,
    example,
  };
}

function measureFalseDeaths(history: History): Measure {
  const { states = [], topology } = Cluster.of(history) ?? {};
  const numbers = new Map(topology?.servers.map(({ name }, nth) => [name, nth]));
  const declarations = readDeclarations(history);
  const isRunning = (member: string, index: number): boolean => {
    const state = states[partitionPoint(0, states.length, (nth) => states[nth]!.until <= index)];
    return state?.live[numbers.get(member) ?? -1] === 1;
  };
  const wrong = declarations.filter(({ member, index }) => isRunning(member, index));
  const [first] = wrong;
  return {
    observed: wrong.length,
    of: declarations.length,
    example: first && `${first.by} declared ${first.member} dead while it ran (operation ${first.index})`,
  };
}
