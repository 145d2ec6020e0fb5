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

function measureFalseDeaths(history: History): Measure {
  const cluster = Cluster.of(history);
  const declarations = readDeclarations(history);
  const isRunning = (member: string, index: number): boolean => {
    const nth = cluster?.topology.servers.findIndex(({ name }) => name === member) ?? -1;
    return cluster?.states.find(({ until }) => until > index)?.live[nth] === 1;
  };
  const wrong = declarations.filter(({ member, index }) => isRunning(member, index));
  const [first] = wrong;
  return {
    observed: wrong.length,
    of: declarations.length,
    example: first && `${first.by} declared ${first.member} dead while it ran (operation ${first.index})`,
  };
}
