import { describeBounds } from '../../checkers/availability/degradation.ts';
import { exemptOperationsOf } from '../../checkers/core/claims/choice.ts';
import type { HistoryClaim } from '../../checkers/core/claims/history-claim.ts';
import { listText } from '../../history/text/plain-text.ts';
import type { FaultModel, OutsideFault } from '../../nemesis/fault-model.ts';

/** A system's guarantees, and the faults under which they hold. */
export interface Claim extends HistoryClaim {
  readonly faultModel: FaultModel;
  readonly outsideFaultModel: readonly OutsideFault[];
  /** Maximum time to recover after the heal, in microseconds. From then on, replicas agree and operations succeed. */
  readonly recoveryMicros: number;
}

/**
 * Whether default runs include faults that never heal. A CAP choice implies them, unless the design needs all of its
 * servers.
 */
export function expectsPermanentFaults({ cap, operations, faultModel }: Claim): boolean {
  const needsAll = Object.values(operations).some(({ requires }) => requires === 'all-servers');
  return faultModel.hasPermanentFaults ?? (cap !== undefined && !needsAll);
}

/** What a claim leaves out of its CAP choice, in phrases that follow its verdict. */
export function describeLimits(claim: Claim): readonly string[] {
  if (claim.cap === undefined) return [];
  const exempt = exemptOperationsOf(claim);
  const local = Object.entries(claim.operations).flatMap(([f, { access }]) => (access === 'local' ? f : []));
  const bounds = describeBounds(claim.maxPercentInFaults ?? {});
  return [
    ...(bounds.length > 0 ? [`during faults, up to ${listText(bounds)}`] : []),
    ...(claim.limitations?.includes('slow-leader') === true ? ['a slow leader may stay'] : []),
    ...(exempt.length > 0 ? [`exempt: ${listText(exempt)}`] : []),
    ...(local.length > 0 ? [`local to the client: ${listText(local)}`] : []),
    ...(claim.hasPinnedClients === true ? ['clients are pinned to their servers'] : []),
    ...(expectsPermanentFaults(claim) ? [] : ['without faults that never heal']),
  ];
}
