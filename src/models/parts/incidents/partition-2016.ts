import type { Scenario } from 'capcheck/unstable/simulation';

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
