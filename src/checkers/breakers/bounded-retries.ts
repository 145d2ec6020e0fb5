import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readDependencyCalls } from './dependency-calls.ts';
import type { History } from '../../history/history.ts';

export const BOUNDED_RETRIES: Guarantee = {
  name: 'bounded-retries',
  promise: 'Retries increase the load of a service only by a bounded share, even if all calls fail.',
  anomalies: {
    'retry-storm':
      'A caller made more retries than its budget allows, so that a failing service got several times its load.',
  },
  check: checkBoundedRetries,
};

/**
 * Bounds the amplification by retries: since its start, a caller has made at most `retryReserve` retries, plus `retryPercent`
 * per hundred calls. O(calls).
 */
export function checkBoundedRetries(history: History): Verdict {
  const exercised = { calls: 0, retries: 0 };
  const findings = new Findings();
  for (const { caller, dependency, rules, events } of history.view(readDependencyCalls)) {
    let calls = 0;
    let retries = 0;
    for (const { what, attempts, line } of events) {
      if (what === 'admitted') calls++;
      if (attempts < 2) continue;
      retries += attempts - 1;
      if (retries * 100 <= rules.retryReserve * 100 + calls * rules.retryPercent) continue;
      const [made, wanted] = [retries, calls];
      findings.add('retry-storm', () => ({
        message: `${caller} had made ${made} retries for ${wanted} calls to ${dependency} (observation ${line.index}), but its budget is ${rules.retryReserve} retries and ${rules.retryPercent} more per hundred calls.`,
        operations: [line.index],
      }));
    }
    exercised.calls += calls;
    exercised.retries += retries;
  }
  return verdictOf(findings.all(), exercised, exercised.retries === 0 ? 'there were no retries' : undefined);
}
