import type { NoOptions } from '../../support/options.ts';
import type { Workload } from '../workload.ts';
import { RECOVERY } from '../../checkers/recovery/recovery.ts';
import { checkWorkloadOptions } from './options.ts';

/** Several checks, so that every node is likely to receive one. */
const FINAL_CHECKS = 5;

/**
 * A workload for any service: `check` succeeds if the service works. Checks may fail during faults, and must succeed
 * again after the recovery time. It says nothing about the service's data.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.healthCheck(),
 *   client: () => ({ check: () => http.get('http://api/health') }),
 * });
 * ```
 */
export function healthCheck(options: NoOptions = {}): Workload<{ check(): unknown }> {
  checkWorkloadOptions('healthCheck()', options, []);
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
