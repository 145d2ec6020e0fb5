import { expect, test } from 'vitest';
import { Nemesis } from '../../../src/nemesis/nemesis.ts';
import { LinkPriorities } from '../../../src/simulation/link-priorities.ts';
import { Simulation } from '../../../src/simulation/simulation.ts';

test('the heal ends the link priorities, and records them for checkers', () => {
  const simulation = new Simulation(1);
  const { network, random } = simulation.kernel;
  network.priorities = new LinkPriorities(random, { stepMicros: 500, changes: [] });
  new Nemesis(simulation, []).heal();
  expect(network.priorities).toBeUndefined();
  expect(simulation.recorder.operations).toMatchObject([{ f: 'heal', value: { hadPriorities: true } }]);
});
