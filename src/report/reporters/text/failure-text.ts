import { shownKind } from '../../../checkers/core/implicit-guarantees.ts';
import type { Anomaly } from '../../../checkers/core/verdict.ts';
import type { System } from '../../../definition/systems/system.ts';
import { formatWitness } from '../../../history/text/part.ts';
import { clipped, listText } from '../../../history/text/plain-text.ts';
import type { KeptGroup } from '../../../search/campaign/summary.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { type ReportedFailure, witnessOf } from '../../html/case/case-view.ts';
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
  const isHeadline = ({ name }: { readonly name: string }): number => Number(name === witness?.guarantee);
  for (const { name, anomalies } of brokenGuarantees(result).toSorted((a, b) => isHeadline(b) - isHeadline(a))) {
    const anomaly = name === witness?.guarantee ? witness.anomaly : anomalies[0];
    const more = anomalies.length > 1 ? ` (and ${anomalies.length - 1} more)` : '';
    lines.push(`  ${name} violated, ${shownKind(name, anomaly.kind)}${more}: ${formatWitness(anomaly)}`);
  }
  return lines.join('\n');
}

/** One line about a run that has just failed, with its seed and first witness. Undefined if it violated nothing. */
export function announceFailure(result: RunResult): string | undefined {
  const [first] = brokenGuarantees(result);
  if (first === undefined) return undefined;
  const [anomaly] = first.anomalies;
  const witness = clipped(formatWitness(anomaly).replaceAll(/\s+/g, ' '), MAX_ANNOUNCED_LENGTH);
  return `${nameSetting(result)}, seed ${result.seed}: ${first.name} violated, ${shownKind(first.name, anomaly.kind)}: ${witness}`;
}

function brokenGuarantees({
  claimResult,
}: RunResult): readonly { readonly name: string; readonly anomalies: readonly [Anomaly, ...Anomaly[]] }[] {
  return claimResult.guarantees.flatMap(({ name, verdict }) =>
    verdict.verdict === 'violated' ? [{ name, anomalies: verdict.anomalies }] : [],
  );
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
