import type { Scenario } from 'capcheck/unstable/simulation';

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
