import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * On a Friday evening, all riders are in one place and retry, and a partition splits the ring. If only the ring decides
 * who owns a driver, the new owner dispatches that driver again.
 */
export const DOUBLE_DISPATCH_2010: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'double-dispatch-2010',
  description: 'all riders request a driver in the same place and retry, while the network is partitioned',
  source: 'Uber, "Uber service disruption, Friday 12/10/2010" (drivers dispatched to several riders at the same time)',
  steps: [
    { at: '1s', for: '8s', fault: 'hot-key', target: 'all' },
    { at: '1.5s', for: '7s', fault: 'retry-storm', target: 'all' },
    { at: '2.5s', for: '5s', fault: 'partition', shape: 'halves' },
    { at: '3s', for: '0.8s', fault: 'thundering-herd', target: 'majority', every: '3s', times: 2 },
  ],
};
