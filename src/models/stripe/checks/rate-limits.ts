import {
  cite,
  Findings,
  type Guarantee,
  type History,
  plannedSetting,
  readFields,
  replayTokenBucket,
  sentence,
  type Verdict,
} from 'capcheck/unstable/checkers';

type Limits = {
  /** Share of a server's concurrent requests that reads may take. */
  readonly readsPercent: number;
  /** Maximum error of a duration that servers measure. */
  readonly clockErrorMicros: number;
};

export function rateLimits(parameters: Limits): Guarantee {
  return {
    name: 'rate-limits',
    promise:
      "An API server rejects a request if and only if its merchant has exceeded the rate limit, or the server's " +
      'concurrent requests are at their limit.',
    evidence: 'white-box',
    parameters,
    anomalies: {
      'admitted-above-limit': 'A request was admitted although a limit had been reached.',
      'limited-below-limit': 'A request was rejected although no limit had been reached.',
    },
    check: (history) => check(history, parameters),
  };
}

const SHAPE = {
  merchant: 'string',
  isReading: 'boolean',
  running: 'number',
  restarts: 'number',
  isAdmitted: 'boolean',
} as const;

/**
 * Replays the `admission` observations against the limits of the plan. Each server has a token bucket per merchant,
 * which is full after a restart. O(requests).
 */
function check(history: History, { readsPercent, clockErrorMicros }: Limits): Verdict {
  const reports = history.observations('admission');
  const exercised = { admitted: 0, limited: 0 };
  if (reports.length === 0) return { verdict: 'vacuous', exercised, reason: 'no request reached an API server' };
  const perSecond = plannedSetting(history, 'requestsPerSecond');
  const burst = plannedSetting(history, 'burst');
  const concurrent = plannedSetting(history, 'concurrentRequests');
  const requests = reports.map((start) => ({ ...readFields(start, SHAPE), start, end: start }));
  const buckets = Map.groupBy(requests, ({ start, restarts, merchant }) => `${start.process} ${restarts} ${merchant}`);
  const bounds = [...buckets.values()].flatMap((own) => replayTokenBucket(own, { perSecond, burst, clockErrorMicros }));
  const findings = new Findings();
  for (const { request, tokens, isAboveLimit, isBelowLimit } of bounds) {
    const { merchant, isReading, running, isAdmitted, start: report } = request;
    exercised[isAdmitted ? 'admitted' : 'limited']++;
    const max = isReading ? Math.floor((concurrent * readsPercent) / 100) : concurrent;
    const isJustified = isAdmitted ? running < max && !isAboveLimit : running >= max || !isBelowLimit;
    if (isJustified) continue;
    findings.add(
      isAdmitted ? 'admitted-above-limit' : 'limited-below-limit',
      () =>
        sentence`${cite.node(report.process)} ${isAdmitted ? sentence`admitted` : sentence`rejected`} a request from ${merchant}${cite.entries(report)}, with ${running} of at most ${max} requests in progress and ${cite.count(Math.max(0, Math.floor(tokens)), 'token')} in the merchant's bucket.`,
    );
  }
  return findings.verdict(exercised, exercised.limited === 0 ? 'no request was rate-limited' : undefined);
}
