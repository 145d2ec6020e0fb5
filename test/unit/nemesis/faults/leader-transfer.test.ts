import { expect, test } from 'vitest';
import type { FaultOf } from '../../../../src/nemesis/faults/catalogue.ts';
import { fieldUnder } from '../../../helpers/nemesis.ts';

const TRANSFERS: FaultOf<'leader-transfer'> = {
  kind: 'leader-transfer',
  id: 1,
  atMicros: 1_000,
  durationMicros: 10_000,
  targets: ['s1', 's2', 's3'],
  micros: 4_000,
};

test('orders transfers one at a time until it ends, and the first running server that can obeys', () => {
  const { simulation } = fieldUnder([TRANSFERS], { servers: 3 });
  const orders: string[] = [];
  const choices = new Set<number>();
  for (const { name, program } of simulation.nodes)
    if (program !== undefined)
      program.transferLeadership = (choice) => {
        orders.push(`${simulation.kernel.nowMicros} ${name}`);
        choices.add(choice);
        return name !== 's1';
      };
  simulation.kernel.runUntil(6_000);
  simulation.beginPause(simulation.nodeNamed('s1'));
  simulation.kernel.runUntil(50_000);
  expect(orders).toEqual(['1000 s1', '1000 s2', '5000 s1', '5000 s2', '9000 s2']);
  expect(choices.size).toBe(3);
  expect(simulation.kernel.coverage.counts()).toMatchObject({ 'fault leader-transfer: obeyed': 3 });
});
