import type { Anomaly } from '../../checkers/verdict.ts';
import type { ReportedFailure } from '../../report/case/case-view.ts';
import { failureHeadline } from '../../report/case/headline.ts';
import type { RunResult } from '../../search/run-result.ts';
import { nameSetting } from './reproduce.ts';
import { formatSimulated } from '../../text/part.ts';
import type { System } from '../../system/system.ts';

/** Describes a failing run: the headline of its page, then each violated guarantee with one witness. */
export function describeFailure(failure: ReportedFailure, system: System): string {
  const { result } = failure;
  const lines = [`${nameSetting(result)}, seed ${result.seed}:`, `  ${failureHeadline(failure, system)}`];
  for (const { name, anomalies } of brokenGuarantees(result)) {
    const more = anomalies.length > 1 ? ` (and ${anomalies.length - 1} more)` : '';
    lines.push(`  ${name} violated, ${anomalies[0].kind}${more}: ${formatSimulated(anomalies[0].parts)}`);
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
