import { expect, test } from 'vitest';
import { drawConfig, readConfig } from '../../../../src/models/kafka/servers/config.ts';
import { KAFKA } from '../../../../src/models/kafka/system.ts';
import { drawTopology } from '../../../../src/models/kafka/workload.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import { Random } from '../../../../src/workloads/random.ts';

const RECORDS = 100;

/** The number of unsynced records that survive a broker crash and a power loss this many write-back intervals later. */
function keptAfter(intervals: number): number {
  const random = new Random('broker');
  const settings = drawConfig(random);
  const simulation = new Simulation(1, { phases: KAFKA.phases });
  KAFKA.build(simulation, { variant: null, topology: drawTopology(random), settings, operations: [] });
  simulation.start();
  const broker = simulation.nodeNamed('n1');
  simulation.crash(broker);
  for (let i = 0; i < RECORDS; i++) broker.disk.append('segment', i);
  simulation.kernel.runUntil(intervals * readConfig(settings).writeBackMicros);
  simulation.losePower(broker);
  return broker.disk.read('segment').length;
}

test('the page cache of a dead broker is written back', () => {
  expect(keptAfter(0)).toBeLessThan(RECORDS);
  expect(keptAfter(2)).toBe(RECORDS);
});
