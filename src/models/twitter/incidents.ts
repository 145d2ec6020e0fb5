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

/**
 * Servers restart during the repeated leap second, so only the state on their disks can tell them that the clock has
 * gone back.
 */
export const LEAP_RESTARTS_2012: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'leap-restarts-2012',
  description: 'clocks step back at a leap second, and all servers are restarted',
  source: 'modelled on the leap second of 30 June 2012, after which many Linux servers had to be restarted',
  steps: [
    { at: '5s', for: '1s', fault: 'leap-second', target: 'all', with: { spreadMicros: 100_000 } },
    { at: '5.1s', for: '0.1s', fault: 'crash', target: 'all' },
  ],
};

/**
 * Everyone follows the same account, and a partition splits the servers in half for several seconds. When it heals,
 * each half must fan out the other half's tweets.
 * No public account describes such an outage in 2014, but in 2010 a shared network segment was saturated after every
 * goal.
 */
export const WORLD_CUP_2014: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'world-cup-2014',
  description: 'everyone follows one account, and tweets pile up while half of the servers are cut off',
  source: "modelled on Twitter's outages during the World Cup (Twitter blog, June 2010)",
  // Copying is slow enough that fanning out the other half's tweets exceeds the sender's timeout. The low celebrity
  // threshold limits fan-out, so that the servers can handle the normal load.
  workload: { settings: { copyMicros: 150_000, celebrityFollowers: 2 } },
  steps: [
    { at: '1s', for: '8s', fault: 'hot-key', target: 'all' },
    { at: '2s', for: '5s', fault: 'partition', shape: 'halves' },
  ],
};
