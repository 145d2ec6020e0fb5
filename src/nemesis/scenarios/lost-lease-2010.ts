import type { KnownScenario } from '../scenario.ts';

/** Servers that were down for longer than their leases ask for new worker numbers, and those of the servers that are cut off are free. */
export const LOST_LEASE_2010: KnownScenario = {
  format: 'capcheck-scenario/1',
  name: 'lost-lease-2010',
  description: 'leases of worker numbers expire in a partition, during which some servers are restarted',
  source: 'modelled on Snowflake (2010), whose worker number ends with a ZooKeeper session that nothing watches',
  system: 'twitter',
  workload: { settings: { leaseMicros: 2_000_000 } },
  steps: [
    { at: '1s', for: '7s', fault: 'partition', shape: 'halves' },
    { at: '1.5s', for: '2.1s', fault: 'crash', target: 'minority' },
  ],
};
