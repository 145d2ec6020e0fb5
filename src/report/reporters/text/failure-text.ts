import { shownKind } from '../../../checkers/core/implicit-guarantees.ts';
import type { Anomaly } from '../../../checkers/core/verdict.ts';
import type { System } from '../../../definition/systems/system.ts';
import { formatWitness } from '../../../history/text/part.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { type ReportedFailure, witnessOf } from '../../html/case/case-view.ts';
import { failureHeadline } from '../../html/case/headline.ts';
import { nameSetting } from './reproduce.ts';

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

function brokenGuarantees({
  claimResult,
}: RunResult): readonly { readonly name: string; readonly anomalies: readonly [Anomaly, ...Anomaly[]] }[] {
  return claimResult.guarantees.flatMap(({ name, verdict }) =>
    verdict.verdict === 'violated' ? [{ name, anomalies: verdict.anomalies }] : [],
  );
}
