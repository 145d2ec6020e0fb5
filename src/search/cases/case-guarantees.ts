// Apart from case-file.ts, which needs Node, because a page also offers its case as a download.
import type { ClaimResult } from '../../checkers/core/claims/claim-result.ts';
import type { VerdictKind } from '../../checkers/core/verdict.ts';

/** The verdict on one guarantee when the case was written. */
export interface CaseGuarantee {
  readonly name: string;
  readonly verdict: VerdictKind;
  readonly anomalies: readonly {
    readonly kind: string;
    readonly message: string;
    readonly operations: readonly number[];
  }[];
}

/** Number of saved witnesses for each guarantee. A replay finds the others again. */
const ANOMALIES_KEPT = 3;

export function caseGuarantees({ guarantees }: ClaimResult): readonly CaseGuarantee[] {
  return guarantees.map(({ name, verdict }) => ({
    name,
    verdict: verdict.verdict,
    anomalies: (verdict.verdict === 'violated' ? verdict.anomalies : [])
      .slice(0, ANOMALIES_KEPT)
      .map(({ kind, message, operations }) => ({ kind, message, operations })),
  }));
}
