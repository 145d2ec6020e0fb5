import { describe, test } from 'vitest';
import { chooseSettings } from '../../src/search/campaign/choose-settings.ts';
import { CATALOGUE, drawPlan, SYSTEMS } from '../helpers/bundled.ts';
import { expectRun, keepsClaim } from '../helpers/expect-run.ts';
import { seeds } from '../helpers/seeds.ts';

/** The full run checks many more seeds, in variants/claims.long.test.ts. */
const SEEDS = 5;

describe.each(SYSTEMS)('$name keeps every guarantee', ({ name: system }) => {
  test('under all faults of its fault model', () => {
    for (const seed of seeds(SEEDS, 2)) expectRun(drawPlan({ system, seed, preset: 'everything' }), keepsClaim);
  });

  // A mix of all faults seldom repeats one kind often enough to find a bug in the recovery from it.
  test('under each preset of its default search', () => {
    for (const setting of chooseSettings(CATALOGUE, [system], {}))
      for (const seed of seeds(1)) expectRun(drawPlan({ ...setting, seed }), keepsClaim);
  });
});
