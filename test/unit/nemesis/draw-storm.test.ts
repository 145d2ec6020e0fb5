import { expect, test } from 'vitest';
import { defineSystem } from '../../../src/definition/systems/define-system.ts';
import { faultFieldOf } from '../../../src/definition/systems/look-up.ts';
import { SYNOD } from '../../../src/models/synod/system.ts';
import { drawStorm } from '../../../src/nemesis/draw-storm.ts';
import { Random } from '../../../src/workloads/random.ts';
import { drawPlan, SYSTEMS } from '../../helpers/bundled.ts';

test.each(SYSTEMS)('the last 10 of 25 seeds of $name are storms within its fault model', (system) => {
  const field = faultFieldOf(system, system.drawTopology(new Random('topology')));
  for (let seed = 1; seed <= 26; seed++) {
    const faults = drawStorm(new Random(`storm ${seed}`), { ...field, seed });
    expect(faults.length > 0).toBe(seed >= 16 && seed <= 25);
    for (const fault of faults) {
      expect(field.faultModel.faults).toContain(fault.kind);
      expect(fault.atMicros).toBeLessThan(field.healMicros);
      if ('targets' in fault && fault.targets !== 'primaries')
        expect(field.targetsOf(fault.kind)).toEqual(expect.arrayContaining([...fault.targets]));
    }
  }
});

test.each([
  ['spanner', [20, 25]],
  ['synod', []],
])('only a fault model with permanent faults has storms that heal a core: %s', (system, expected) => {
  const seeds = Array.from({ length: 25 }, (_, i) => i + 1);
  expect(seeds.filter((seed) => drawPlan({ system, seed, operations: 10 }).core !== undefined)).toEqual(expected);
});

test.each<[object, string]>([
  [{ hasPermanentFault: true }, '"hasPermanentFault"'],
  [{ hasPermanentFaults: 'false' }, 'must be true or false'],
])('the fault model %o is refused', (faultModel, message) => {
  expect(() => defineSystem({ ...SYNOD.definition, claim: { ...SYNOD.claim, faultModel } })).toThrow(message);
});
