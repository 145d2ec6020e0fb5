import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * Servers that were down for longer than their leases request new worker ids. Meanwhile, the ids held by servers on the
 * other side of a partition appear to be free.
 */
export const LOST_LEASE_2010: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'lost-lease-2010',
  description: 'worker id leases expire during a partition, while some servers are restarted',
  source: 'modelled on Snowflake (2010), whose worker id is tied to a ZooKeeper session that nothing monitors',
  workload: { settings: { leaseMicros: 2_000_000 } },
  steps: [
    { at: '1s', for: '7s', fault: 'partition', shape: 'halves' },
    { at: '1.5s', for: '2.1s', fault: 'crash', target: 'minority' },
  ],
};
