import type { AvailabilityCost, SampledShare } from '../../../checkers/core/claims/claim-result.ts';
import type { CapChoice } from '../../../checkers/core/claims/history-claim.ts';
import { countsIn } from '../../../checkers/core/claims/profile.ts';
import { type MeasuredValue, readShare } from '../../measures.ts';
import { NEVER_STALE, profiledOperations } from '../../profile-table.ts';
import type { ReportView } from '../report-view.ts';

/** What the operations of a system that make the same choice pay: in requests left unserved, and in stale answers. */
export interface SystemCost {
  readonly name: string;
  /** Undefined for the operations that make neither choice. */
  readonly cap: CapChoice | undefined;
  /** Empty if they are all operations of the system. */
  readonly operations: readonly string[];
  /** Totals of all runs and all operations of the system. */
  readonly total: AvailabilityCost;
  /** For a choice, the same requests as in its cell of the systems' table. */
  readonly servedAlone: SampledShare;
  readonly answered: SampledShare;
  readonly stale: MeasuredValue | undefined;
  /** The operations whose answers were examined for staleness. */
  readonly examined: readonly string[];
  /**
   * The most frequent documented anomaly. Kinds are not summed, since one read can count as several. A trade-off counts
   * all operations together, so this is undefined unless they make the same choice.
   */
  readonly anomaly: { readonly name: string; readonly observed: number } | undefined;
  readonly isViolated: boolean;
}

/** The costs of the correct systems within their fault models: CP first, then AP, then neither. */
export function costsOf(view: ReportView): readonly SystemCost[] {
  const { names, groups } = view;
  const faulted = names.filter((name) => groups.correct.some((run) => run.system === name && run.faults.length > 0));
  return (['CP', 'AP', undefined] as const).flatMap((cap) => faulted.flatMap((name) => costOf(view, name, cap) ?? []));
}

function costOf(view: ReportView, name: string, cap: CapChoice | undefined): SystemCost | undefined {
  const summary = view.summaryOf(name);
  const { availabilityCost: total, profile, halves, verdict } = summary;
  const half = halves.find((one) => one.cap === cap);
  // Results before 1.6 don't tell operations apart.
  const isPooled = summary.operations.length === 0;
  const all = profiledOperations(summary);
  const own = isPooled ? all : all.filter((one) => one.cap === cap);
  const exists = isPooled || all.length === 0 ? cap === halves[0]?.cap : half !== undefined || own.length > 0;
  if (!exists) return undefined;

  const operations = own.map((one) => one.name);
  const isWhole = own.length === all.length;
  const { answered, requests, stale, examined } = countsIn(profile, operations);
  const cutOff = countsIn(profile, operations, 'cut-off');
  const reads = own.filter(({ access }) => access === 'read');
  const isFresh = reads.length > 0 && reads.every((one) => one.isFresh);
  return {
    name,
    cap,
    operations: isWhole ? [] : operations,
    total,
    servedAlone: half?.servedAlone ?? { observed: cutOff.answered, of: cutOff.requests },
    answered: isWhole ? { observed: total.answered, of: total.operations } : { observed: answered, of: requests },
    stale: readShare({ observed: stale, of: examined }) ?? (isFresh ? NEVER_STALE : undefined),
    examined: operations.filter((f) => countsIn(profile, [f]).examined > 0),
    anomaly: isWhole ? mostFrequentAnomaly(view, name) : undefined,
    isViolated: verdict === 'violated',
  };
}

function mostFrequentAnomaly(view: ReportView, name: string): SystemCost['anomaly'] {
  const { tradeoffs, halves } = view.summaryOf(name);
  const isAnomaly = (tradeoff: string): boolean =>
    halves.some(({ price }) => price?.name === tradeoff) ||
    view.factsOf(name)?.claim.tradeoffs.find((one) => one.name === tradeoff)?.isAnomaly !== false;
  const [worst] = tradeoffs
    .filter((one) => one.observed > 0 && one.rate === undefined && isAnomaly(one.name))
    .toSorted((a, b) => b.observed - a.observed);
  return worst ?? { name: 'none', observed: 0 };
}
