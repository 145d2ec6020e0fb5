import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * Everyone follows the same account, and the network between two halves of the servers fails for several seconds. When
 * it heals, both halves have tweets to copy into the timelines of the other one. No public account of such an outage in
 * 2014 is known; in 2010 a shared network segment was saturated after every goal.
 */
export const WORLD_CUP_2014: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'world-cup-2014',
  description: 'everyone follows one account, and tweets pile up while half of the servers are cut off',
  source: "modelled on Twitter's outages during the World Cup (Twitter blog, June 2010)",
  // Slow enough that fanning out the other half's tweets exceeds its servers' timeout. Few authors are fanned out at
  // all, or the normal load would overload the servers even without the partition.
  workload: { settings: { copyMicros: 150_000, celebrityFollowers: 2 } },
  steps: [
    { at: '1s', for: '8s', fault: 'hot-key', target: 'all' },
    { at: '2s', for: '5s', fault: 'partition', shape: 'halves' },
  ],
};
