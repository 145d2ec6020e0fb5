import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * The controller is paused for longer than its session timeout, and resumes after it has been replaced. Later, a
 * network partition isolates the new controller in the same way. Without controller epochs, brokers obey both the old
 * and the new controller. Each step targets whichever server is the controller when the step begins.
 */
export const SPLIT_BRAIN_2013: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'split-brain-2013',
  description: 'controllers are paused or cut off, are replaced, and come back',
  source:
    'K. Kingsbury, "Jepsen: Kafka", 2013 (leaders that ZooKeeper has replaced); KIP-500, 2019 (controllers ' +
    'whose state has diverged from ZooKeeper)',
  steps: [
    {
      at: '1.5s',
      for: '1.6s',
      fault: 'pause',
      target: 'primaries',
      every: '4s',
      times: 2,
    },
    {
      at: '3.5s',
      for: '2.4s',
      fault: 'partition',
      shape: 'primaries',
      every: '4s',
      times: 2,
    },
  ],
};
