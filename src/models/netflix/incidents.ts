import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * An operator deletes the state of one region's load balancers by accident. They continue to work until automation
 * changes them one by one, and writes incomplete configurations. The servers behind them and the other region are
 * healthy.
 */
export const CHRISTMAS_EVE_2012: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'christmas-eve-2012',
  description: 'the load balancers of one region fail one after another and stay down',
  source:
    'AWS, "Summary of the December 24, 2012 Amazon ELB Service Event in the US-East Region" (Netflix was down for a day)',
  // The other region has spare capacity.
  workload: { settings: { workMicros: 1_000 } },
  steps: [{ at: '3s', for: '0.5s', fault: 'bad-configuration', target: { servers: ['east-1', 'east-2'] } }],
};
