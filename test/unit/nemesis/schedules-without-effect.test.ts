import { expect, test } from 'vitest';
import { resolveFaults } from '../../../src/nemesis/fault-names.ts';

test.each(['swarm', 'same-targets', 'once-each', 'one-region', 'independent', 'in-turn'])(
  '%s is refused without faults',
  (name) => {
    expect(() => resolveFaults(['none', name])).toThrow(`"${name}" requires faults`);
    expect(resolveFaults(['crash', name]).schedule).toBe(name);
  },
);

test.each(['idle', 'permanent'])('%s needs no faults, but does not apply to a script', (name) => {
  expect(resolveFaults(['none', name]).schedule).toBe(name);
  const presets = [{ ...resolveFaults(['crash']), name: 'outage', steps: [] }];
  expect(() => resolveFaults(['outage', name], { presets })).toThrow('fixed times');
});
