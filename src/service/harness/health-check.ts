import type { Workload } from '../../workloads/workload.ts';
import { RECOVERY } from '../../checkers/liveness/recovery.ts';

/** Several, so that they are likely to reach every node. */
const FINAL_CHECKS = 5;

/**
 * A workload for any service: `check` succeeds if the service works. Checks may fail during faults, and must succeed
 * again after the recovery time. It says nothing about the service's data.
 */
export function healthCheck(): Workload<{ check(): unknown }> {
  return {
    name: 'health-check',
    operations: { check: { access: 'write' } },
    guarantees: [RECOVERY],
    generator: () => ({
      next: () => ['check', null],
      final: () => Array.from({ length: FINAL_CHECKS }, () => ['check', null]),
    }),
  };
}
