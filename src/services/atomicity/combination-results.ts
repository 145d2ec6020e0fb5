import type { CombinationResult } from '../../definition/systems/experiments.ts';
import { groupBy } from '../../support/group-by.ts';
import { nameEntry } from './checker/accept.ts';
import type { TestAnalysis } from './checker/analysis.ts';
import { byFinding } from './checker/baseline.ts';
import { type Combination, combinationsOf, coveredBy, nameCombination } from './checker/combinations.ts';
import { anomaliesOf } from './checker/describe.ts';
import { operationsOf } from './checker/experiment.ts';
import { describeGaps } from './checker/gaps.ts';
import { knownAmong, partsOf } from './checker/known-damage.ts';
import type { Comparison } from './checker/specification.ts';

/** Returns a result for each combination not left to another shard, and each three-request race with a finding. */
export function resultsByCombination(analysis: TestAnalysis): readonly CombinationResult[] {
  const { copies, compared, causes, baseline } = analysis;
  const anomalies = anomaliesOf(analysis);
  const { shard: _, ...selection } = copies[0]!.scope;
  const isSelected = coveredBy([selection]);
  const isOwn = coveredBy(copies.map(({ scope }) => scope));
  const isFinished = coveredBy(describeGaps(analysis).length === 0 ? copies.map(({ scope }) => scope) : []);
  const nameOf = ({ trial }: Comparison): string => nameCombination(operationsOf(trial.experiment));
  const byName = groupBy(compared, nameOf);
  const acceptedIn = ({ trial, accepted }: Comparison): readonly string[] => {
    const parts = accepted.flatMap(partsOf);
    const known = knownAmong(parts, trial, baseline);
    return [...byFinding([...known.values()]).keys(), ...parts.filter((one) => !known.has(one)).map(nameEntry)];
  };
  const listed: readonly Combination[] = [
    ...combinationsOf({ operations: selection.operations }).filter((names) => isOwn(names) || !isSelected(names)),
    ...causes.flat().map(({ trial }) => operationsOf(trial.experiment)),
  ];
  return [...groupBy(listed, nameCombination)].map(([name, [names]]) => ({
    name,
    isTested: isFinished(names!),
    trials: byName.get(name)?.length ?? 0,
    causes: causes.flatMap((findings, i) => (findings.map(nameOf).includes(name) ? [anomalies[i]!.cause!] : [])),
    accepted: [...new Set(byName.get(name)?.flatMap(acceptedIn))],
  }));
}
