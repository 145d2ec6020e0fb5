import { shownKind } from '../../../checkers/core/implicit-guarantees.ts';
import { designOf } from '../../../definition/systems/designs.ts';
import type { System } from '../../../definition/systems/system.ts';
import { formatWitness } from '../../../history/text/part.ts';
import { clipped, listText } from '../../../history/text/plain-text.ts';
import type { KeptGroup, StillFailing } from '../../../search/campaign/summary.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { type ReportedFailure, type Witness, witnessesIn, witnessOf } from '../../html/case/case-view.ts';
import { failureHeadline } from '../../html/case/headline.ts';
import { nounsOfFault } from '../../html/faults.ts';
import { nameSetting } from './reproduce.ts';
import { count } from './words.ts';

const MAX_ANNOUNCED_LENGTH = 200;

/** Describes a failing run: its headline, then one witness per violated guarantee, starting with the headline's. */
export function describeFailure(failure: ReportedFailure, system: System): string {
  const { result } = failure;
  const lines = [`${nameSetting(result)}, seed ${result.seed}:`, `  ${failureHeadline(failure, system)}`];
  const witness = witnessOf(failure, system);
  const { price } = designOf(system);
  const isHeadline = ({ guarantee }: Witness): number => Number(guarantee === witness?.guarantee);
  for (const one of witnessesIn(result.claimResult.guarantees).toSorted((a, b) => isHeadline(b) - isHeadline(a))) {
    const { guarantee: name, verdict, anomaly } = one.guarantee === witness?.guarantee ? witness : one;
    const more = verdict.anomalies.length > 1 ? ` (and ${verdict.anomalies.length - 1} more)` : '';
    const title = name === price ? '' : `${name} violated, `;
    lines.push(`  ${title}${shownKind(name, anomaly.kind)}${more}: ${formatWitness(anomaly)}`);
  }
  return lines.join('\n');
}

/** One line about a run that has just failed, with its seed and first witness. Undefined if it violated nothing. */
export function announceFailure(result: RunResult): string | undefined {
  const [first] = witnessesIn(result.claimResult.guarantees);
  if (first === undefined) return undefined;
  const { guarantee, anomaly } = first;
  const witness = clipped(formatWitness(anomaly).replaceAll(/\s+/g, ' '), MAX_ANNOUNCED_LENGTH);
  return `${nameSetting(result)}, seed ${result.seed}: ${guarantee} violated, ${shownKind(guarantee, anomaly.kind)}: ${witness}`;
}

/** Describes a kind of failure: the violated guarantee, the number of runs, their faults, and one witness. */
export function describeGroup({ signature, necessary, runs, message }: KeptGroup): string {
  const faults =
    necessary === null
      ? describeFaults(signature, runs)
      : ` (the shrunk case needs ${listText(necessary.map((kind) => nounsOfFault(kind)[1])) || 'no fault'})`;
  return `${titleOf(signature)} in ${count(runs, 'run')}${faults}: ${message}`;
}

/** Such as `external-consistency violated, stale-order`. */
export function titleOf({ guarantee, anomaly, cause }: KeptGroup['signature']): string {
  return `${guarantee} violated, ${shownKind(guarantee, anomaly)}${cause === undefined ? '' : ` (${cause})`}`;
}

function describeFaults({ faults }: KeptGroup['signature'], runs: number): string {
  if (faults.length === 0) return '';
  return `, ${runs === 1 ? 'with' : 'all with'} ${faults.join(', ')}`;
}

export function describeStillFailing({ caseFile, guarantee, reproduce }: StillFailing): string {
  return `earlier failure ${caseFile}: still failing, it violates ${guarantee}\nreproduce: ${reproduce}`;
}
