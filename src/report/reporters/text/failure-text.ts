import { shownKind } from '../../../checkers/core/invariants.ts';
import type { Anomaly } from '../../../checkers/core/verdict.ts';
import type { System } from '../../../definition/systems/system.ts';
import { faultIntervals } from '../../../history/fault-intervals.ts';
import { formatWitness } from '../../../history/text/part.ts';
import { durationText } from '../../../history/text/plain-text.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { type ReportedFailure, witnessOf } from '../../html/case/case-view.ts';
import { failureHeadline } from '../../html/case/headline.ts';
import { faultText } from '../../html/faults.ts';
import { nameSetting } from './reproduce.ts';

const MAX_STALLS_SHOWN = 3;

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
  return [...lines, ...describeStalls(failure)].join('\n');
}

/** A race is easiest to find from the place of its stall. A run with many stalls must be shrunk to show which matters. */
function describeStalls({ run }: ReportedFailure): readonly string[] {
  const stalls = faultIntervals(run.history).filter(({ kind }) => kind === 'stalled-thread');
  if (stalls.length > MAX_STALLS_SHOWN) return [];
  return stalls.map(
    (stall) => `  ${faultText(stall)} It lasts ${durationText((stall.toNanos - stall.fromNanos) / NANOS_PER_MICRO)}.`,
  );
}

function brokenGuarantees({
  claimResult,
}: RunResult): readonly { readonly name: string; readonly anomalies: readonly [Anomaly, ...Anomaly[]] }[] {
  return claimResult.guarantees.flatMap(({ name, verdict }) =>
    verdict.verdict === 'violated' ? [{ name, anomalies: verdict.anomalies }] : [],
  );
}
