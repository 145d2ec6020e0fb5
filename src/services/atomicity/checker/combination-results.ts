import { groupBy } from '../../../support/group-by.ts';
import { nameEntry } from './accept.ts';
import type { TestAnalysis } from './analysis.ts';
import { byFinding } from './baseline.ts';
import { type Combination, combinationsOf, coveredBy, nameCombination } from './combinations.ts';
import { anomaliesOf } from './describe.ts';
import { operationsOf } from './experiment.ts';
import { describeGaps } from './gaps.ts';
import { knownAmong, partsOf } from './known-damage.ts';
import type { Comparison } from './specification.ts';

/** The result of one pair of operations, or of one operation alone. Plain data. */
export interface CombinationResult {
  /** For example, `cancel + pay`. */
  readonly name: string;
  /** False if `--touching` excluded the combination, or if a coverage gap could hide a finding. */
  readonly isTested: boolean;
  /** The number of race and interruption trials. */
  readonly trials: number;
  /** The names of the causes found in this combination. */
  readonly causes: readonly string[];
  /** The known findings and accepted differences that occurred in this combination. */
  readonly accepted: readonly string[];
}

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
