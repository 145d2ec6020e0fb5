import { Findings } from '../../checkers/findings.ts';
import type { Guarantee } from '../../checkers/guarantee.ts';
import { verdictOf } from '../../checkers/verdict.ts';
import { cite, sentence } from '../../text/sentence.ts';
import type { Workload } from '../../workloads/workload.ts';

/** The first requests after the recovery may still find a dead connection in a pool. */
const FINAL_CHECKS = 5;

const RECOVERY: Guarantee = {
  name: 'recovery',
  promise: 'The service answers again after all faults have ended.',
  evidence: 'black-box',
  anomalies: { 'no-recovery': 'The service still failed after the faults had ended and the recovery time had passed.' },
  check(history) {
    const findings = new Findings();
    const last = history.of('check').filter(({ invoke }) => invoke.value === FINAL_CHECKS);
    for (const check of last)
      if (check.outcome !== 'ok')
        findings.add('no-recovery', () => sentence`${check} ${cite.outcome(check)} after the recovery time.`);
    const exercised = { checksAfterRecovery: last.length };
    return verdictOf(findings.all(), exercised, last.length === 0 ? 'no check ran after the recovery time' : undefined);
  },
};

/**
 * A workload for any service: `check` succeeds if the service works. Checks may fail during faults; after the recovery
 * time, each client makes five, and the last must succeed. It says nothing about the service's data.
 */
export function healthCheck(): Workload<{ check(): unknown }> {
  return {
    name: 'health-check',
    operations: { check: { access: 'write' } },
    guarantees: [RECOVERY],
    generator: () => ({
      next: () => ['check', null],
      final: () => Array.from({ length: FINAL_CHECKS }, (_, i) => ['check', i + 1]),
    }),
  };
}
