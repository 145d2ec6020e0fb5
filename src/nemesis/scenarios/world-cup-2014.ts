import type { KnownScenario } from '../scenario.ts';

/**
 * Everybody follows the same account, and the network between two halves of the servers fails for some seconds. When it is back, both halves have
 * tweets to copy into the timelines of the other one. No public account of such an outage in 2014 is known; in 2010 a shared network segment was full
 * with every goal.
 */
export const WORLD_CUP_2014: KnownScenario = {
  format: 'capcheck-scenario/1',
  name: 'world-cup-2014',
  description: 'everybody follows one account, and tweets pile up while half of the servers are cut off',
  source: 'modelled on outages of Twitter during the World Cup (Twitter blog, June 2010)',
  system: 'twitter',
  // So slow that the copies of the other half's tweets take longer than its servers wait for an answer. Few authors
  // are copied at all, or the usual load would be too much even without the partition.
  workload: { settings: { copyMicros: 150_000, celebrityFollowers: 2 } },
  steps: [
    { at: '1s', for: '8s', fault: 'hot-key', target: 'all' },
    { at: '2s', for: '5s', fault: 'partition', shape: 'halves' },
  ],
};
