import type { KnownScenario } from '../scenario.ts';

/** The maker of the map publishes malformed data, and corrects them later. */
export const MALFORMED_MAP_2019: KnownScenario = {
  format: 'capcheck-scenario/1',
  name: 'malformed-map-2019',
  description: 'servers hand out malformed map data, until corrected ones replace them',
  source: 'modelled on outages of apps that crashed on data of their own maker; no public account tells of this one',
  system: 'geo',
  workload: { settings: { malformedPercent: 0 } },
  steps: [{ at: '1s', for: '7s', fault: 'bad-configuration', target: 'all' }],
};
