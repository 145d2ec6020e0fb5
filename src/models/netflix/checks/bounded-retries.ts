import { cite, Findings, type Guarantee, type History, sentence, type Verdict, verdictOf } from 'capcheck/checkers';
import { readDependencyCalls } from './dependency-calls.ts';

export type RetryBudget = {
  /** Retries per 100 calls. */
  readonly retryPercent: number;
  /** Additional retries since the caller's start. */
  readonly retryReserve: number;
};

export function boundedRetries(budget: RetryBudget): Guarantee {
  return {
    name: 'bounded-retries',
    promise: 'Retries add only a bounded fraction to the load on a service, even if all calls fail.',
    evidence: 'white-box',
    parameters: budget,
    anomalies: { 'retry-storm': 'A caller exceeded its retry budget, which multiplies the load on a failing service.' },
    check: (history) => check(history, budget),
  };
}

/**
 * Bounds the amplification by retries: since its start, a caller has made at most `retryReserve` retries, plus
 * `retryPercent` per 100 calls. O(calls).
 */
function check(history: History, { retryPercent, retryReserve }: RetryBudget): Verdict {
  const exercised = { calls: 0, retries: 0 };
  const findings = new Findings();
  for (const { caller, dependency, events } of history.view(readDependencyCalls)) {
    let calls = 0;
    let retries = 0;
    for (const { what, attempts, line } of events) {
      if (what === 'admitted') calls++;
      if (attempts < 2) continue;
      retries += attempts - 1;
      if (retries * 100 <= retryReserve * 100 + calls * retryPercent) continue;
      findings.add(
        'retry-storm',
        () =>
          sentence`${cite.node(caller)} had made ${cite.count(retries, 'retry')} for ${cite.count(calls, 'call')} to ${dependency}${cite.entries(line)}, but its budget is ${retryReserve} plus ${retryPercent} per 100 calls.`,
      );
    }
    exercised.calls += calls;
    exercised.retries += retries;
  }
  return verdictOf(findings.all(), exercised, exercised.retries === 0 ? 'no call was retried' : undefined);
}
