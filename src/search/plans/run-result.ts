import type { ClaimResult } from '../../checkers/core/claims/claim-result.ts';
import type { Anomaly } from '../../checkers/core/verdict.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';

/** The result of checking one run. The run itself is not stored, since its plan can reproduce it. */
export interface RunResult {
  readonly system: string;
  readonly variant: string | null;
  readonly preset: string;
  readonly outsideFaultModel: string | null;
  readonly seed: number;
  /** The requested number of operations, if the plan was generated from the seed and not changed. */
  readonly operations?: number;
  /** The user's scenario that the run followed. */
  readonly scenario?: Scenario;
  readonly digest: string;
  /** The digests after each 1,024 events. */
  readonly checkpoints: readonly string[];
  readonly events: number;
  /** The kinds of faults in the plan, sorted. */
  readonly faults: readonly FaultKind[];
  readonly coverage: Readonly<Record<string, number>>;
  readonly claimResult: ClaimResult;
  /** The folder of the run, if it was saved when it happened. */
  readonly directory?: string;
}

/** A violated guarantee, with the first witness. */
export interface Violation {
  readonly guarantee: string;
  readonly anomaly: Anomaly;
}

/**
 * Lists the guarantees that a run violates, in claim order. A guarantee whose check groups anomalies by cause is listed
 * once per cause.
 */
export function violationsOf({ claimResult }: Pick<RunResult, 'claimResult'>): readonly Violation[] {
  return claimResult.guarantees.flatMap(({ name, verdict }) =>
    (verdict.verdict === 'violated' ? verdict.anomalies : [])
      .filter(({ cause }, i) => i === 0 || cause !== undefined)
      .map((anomaly) => ({ guarantee: name, anomaly })),
  );
}
