import type { ClaimResult } from '../../checkers/core/claims/claim-result.ts';
import { findGuarantee } from '../../checkers/core/claims/history-claim.ts';
import type { Anomaly } from '../../checkers/core/verdict.ts';
import { variantNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';

/** Identity of a failure: the violated guarantee and the kind of its anomaly. */
export interface Signature {
  readonly guarantee: string;
  /** The field's term for the anomaly, such as `stale-order` or `lost-commit`. */
  readonly kind: string;
}

/**
 * The signature of a failing run. Prefers the guarantee that the variant's bug violates; otherwise uses the first
 * violated one in the order of the claim. Undefined if no guarantee is violated, or the requested one is not.
 */
export function signatureOf(
  claimResult: ClaimResult,
  system: System,
  variant: string | null,
  requested?: string,
): Signature | undefined {
  const signatures = signaturesOf(claimResult);
  const preferred = requested ?? (variant === null ? undefined : variantNamed(system, variant).guarantee);
  const wanted = signatures.find(({ guarantee }) => guarantee === preferred);
  return wanted ?? (requested === undefined ? signatures[0] : undefined);
}

/** The first witness of this failure; undefined if the run doesn't have it. A loss may turn out to be only late. */
export function findAnomaly({ guarantees }: ClaimResult, { guarantee, kind }: Signature): Anomaly | undefined {
  const verdict = guarantees.find(({ name }) => name === guarantee)?.verdict;
  return verdict?.verdict === 'violated'
    ? verdict.anomalies.find((anomaly) => anomaly.kind === kind || anomaly.seemed === kind)
    : undefined;
}

/** The first anomaly of each violated guarantee. */
export function signaturesOf({ guarantees }: ClaimResult): readonly Signature[] {
  return guarantees.flatMap(({ name, verdict }) =>
    verdict.verdict === 'violated' ? [{ guarantee: name, kind: verdict.anomalies[0].kind }] : [],
  );
}

/** Whether a failure is typical of a variant: it violates the variant's guarantee, with its anomaly kind if it names one. */
export function isExampleOf(system: System, variant: string | null, { guarantee, kind }: Signature): boolean {
  const bug = system.variants.find(({ name }) => name === variant);
  if (bug?.guarantee !== guarantee) return false;
  return kind === bug.anomaly || findGuarantee(guarantee, system.claim)?.anomalies[bug.anomaly] === undefined;
}
