import { expect, test } from 'vitest';
import { drawConfig, readConfig } from '../../../../src/models/kafka/config.ts';
import { KAFKA } from '../../../../src/models/kafka/kafka.ts';
import { drawTopology } from '../../../../src/models/kafka/workload.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import { Random } from '../../../../src/workloads/random.ts';

const RECORDS = 100;

/** How many unsynced records outlast a crash of the broker and a power loss, so many write-back intervals later. */
function keptAfter(intervals: number): number {
  const random = new Random('broker');
  const settings = drawConfig(random);
  const simulation = new Simulation(1);
  KAFKA.build(simulation, { variant: null, topology: drawTopology(random), settings, operations: [] });
  simulation.start();
  const broker = simulation.nodeNamed('n1');
  simulation.crash(broker);
  for (let nth = 0; nth < RECORDS; nth++) broker.disk.append('segment', nth);
  simulation.kernel.runUntil(intervals * readConfig(settings).writeBackMicros);
  simulation.losePower(broker);
  return broker.disk.read('segment').length;
}

test('the page cache of a dead broker is written back', () => {
  expect(keptAfter(0)).toBeLessThan(RECORDS);
  expect(keptAfter(2)).toBe(RECORDS);
});
