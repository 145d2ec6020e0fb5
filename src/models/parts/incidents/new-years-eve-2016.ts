import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * At midnight, many users search for a car at once and retry, far beyond the servers' capacity. Unanswered requests are
 * still retried after the surge has ended.
 */
export const NEW_YEARS_EVE_2016: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'new-years-eve-2016',
  description: 'far more users search for cars in one place than the servers can handle, and then stop',
  source: "modelled on Uber's busiest nights; no public account describes what failed",
  steps: [
    { at: '1.5s', for: '5s', fault: 'hot-key', target: 'all' },
    { at: '2s', for: '4s', fault: 'retry-storm', target: 'all' },
  ],
};
