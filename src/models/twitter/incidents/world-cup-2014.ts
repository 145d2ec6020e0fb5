import type { Scenario } from 'capcheck/unstable/simulation';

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
