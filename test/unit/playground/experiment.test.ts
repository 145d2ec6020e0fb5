import { systems } from 'capcheck/systems';
import { expect, test } from 'vitest';
import { commonSetting } from '../../../playground/worker/experiment.ts';
import { settingsOfFaults } from '../../../src/search/campaign/experiment-settings.ts';

test('the playground gives every experiment the faults and operations that the command gives it', () => {
  const catalogue = { systems, defaults: [], variants: new Map(), modules: [] };
  const all = systems.flatMap((system) => (system.experiments ?? []).map((experiment) => ({ system, experiment })));
  expect(all).not.toEqual([]);
  for (const { system, experiment } of all)
    expect([commonSetting(system, experiment)], experiment.name).toEqual(
      settingsOfFaults(catalogue, system, experiment),
    );
});
