import type { Scenario } from 'capcheck/unstable/simulation';

/** The map vendor publishes malformed data and later corrects it. */
export const MALFORMED_MAP_2019: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'malformed-map-2019',
  description: 'servers return malformed map data until a corrected version replaces it',
  source: "modelled on outages in which apps crashed on their vendor's own data; this incident has no public account",
  workload: { settings: { malformedPercent: 0 } },
  steps: [{ at: '1s', for: '7s', fault: 'bad-configuration', target: 'all' }],
};
