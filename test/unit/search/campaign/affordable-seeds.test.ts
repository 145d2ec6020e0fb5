import { expect, test } from 'vitest';
import type { System } from '../../../../src/definition/systems/system.ts';
import { affordableSeeds } from '../../../../src/search/campaign/choose-settings.ts';
import { systemNamed } from '../../../helpers/bundled.ts';

test('a search whose lasting faults make its runs longer gets fewer of them', () => {
  // A plain run of 0.22 s would fit 400 times.
  const system: System = { ...systemNamed('spanner'), estimateMicros: () => 220_000 };
  const setting = { system: 'spanner', variant: null, preset: 'everything', outsideFaultModel: null, operations: 20 };
  expect(affordableSeeds([system], [setting])).toBe(200);
});
