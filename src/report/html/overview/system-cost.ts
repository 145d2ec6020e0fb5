import {
  type AvailabilityCost,
  minorityShares,
  type SampledShare,
} from '../../../checkers/core/claims/claim-result.ts';
import type { CapChoice } from '../../../checkers/core/claims/history-claim.ts';
import { scoreRuns } from '../../../checkers/core/claims/scorecard.ts';
import { type ReportView, scoreOf } from '../report-view.ts';

/** The cost of a system's CAP choice: requests left unanswered during partitions, and anomalies from answering. */
export interface SystemCost {
  readonly name: string;
  readonly cap: CapChoice | undefined;
  /** Totals of all runs with faults. */
  readonly total: AvailabilityCost;
  /** Answered writes of clients that were cut off from the majority. */
  readonly writes: SampledShare;
  /**
   * The most frequent documented anomaly, as a share of answered requests in runs that cut off a client. Kinds are not
   * summed, since one read can count as several. `name` is undefined if no anomaly was observed.
   */
  readonly anomaly: SampledShare & { readonly name: string | undefined };
  /** Whether a run violated a guarantee, which `anomaly` does not count. */
  readonly isViolated: boolean;
}

/** The costs of the correct systems within their fault models, CP systems first. */
export function costsOf(view: ReportView): readonly SystemCost[] {
  const { names, groups, factsOf } = view;
  const costs = names.flatMap((name): readonly SystemCost[] => {
    const results = groups.correct.filter(({ system }) => system === name);
    const faulty = results.filter(({ faults }) => faults.length > 0);
    if (faulty.length === 0) return [];
    const claim = factsOf(name)?.claim;
    const total = scoreRuns(faulty).availabilityCost;
    const split = scoreRuns(faulty.filter(({ claimResult }) => claimResult.availabilityCost.minorityOperations > 0));
    const [worst] = split.tradeoffs
      .filter(({ observed, rate }) => observed > 0 && rate === undefined)
      .filter((measure) => claim?.tradeoffs.find((one) => one.name === measure.name)?.isAnomaly !== false)
      .toSorted((a, b) => b.observed - a.observed);
    const anomaly = { name: worst?.name, observed: worst?.observed ?? 0, of: split.availabilityCost.answered };
    const isViolated = scoreOf(view, name).verdict === 'violated';
    return [{ name, cap: claim?.cap, total, writes: minorityShares(total).writes, anomaly, isViolated }];
  });
  return costs.toSorted((a, b) => Number(a.cap === 'AP') - Number(b.cap === 'AP'));
}
