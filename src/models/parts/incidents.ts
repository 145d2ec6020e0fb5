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

/**
 * A zone is cut off for longer than the clients' timeouts, while clocks drift and other links lose messages. The
 * minority must refuse requests.
 */
export const PARTITION_2016: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'partition-2016',
  description: 'a zone is cut off for a long time, while clocks drift and other links degrade',
  source: 'E. Brewer, "Spanner, TrueTime and the CAP theorem", Google, 2017 (partitions and refusals)',
  steps: [
    { at: '0.5s', for: '9s', fault: 'clock-drift', target: 'minority' },
    {
      at: '1.5s',
      for: '7.5s',
      fault: 'partition',
      shape: 'zone',
    },
    {
      at: '4s',
      for: '1.5s',
      fault: 'loss',
      target: 'minority',
      with: { perMillion: 200_000 },
    },
    { at: '8s', for: '1s', fault: 'delay', target: 'node', with: { micros: 40_000 } },
  ],
};
