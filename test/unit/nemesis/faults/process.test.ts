import { describe, expect, test } from 'vitest';
import type { FaultOf } from '../../../../src/nemesis/faults/catalogue.ts';
import { fieldUnder } from '../../../helpers/nemesis.ts';

function fault(
  kind: FaultOf<'crash' | 'power-loss' | 'disk-loss' | 'pause'>['kind'],
  targets: FaultOf<'crash' | 'power-loss' | 'disk-loss' | 'pause'>['targets'],
  atMicros = 1_000,
): FaultOf<'crash' | 'power-loss' | 'disk-loss' | 'pause'> {
  return { kind, id: 7, atMicros, durationMicros: 500_000, targets };
}

describe.each(['crash', 'power-loss', 'disk-loss', 'pause'] as const)('%s', (kind) => {
  test('silences its targets and nobody else, until it ends', () => {
    const { simulation, isAnswered, faultLines } = fieldUnder([fault(kind, ['s1', 's2'])]);
    simulation.kernel.runUntil(1_000);
    expect([isAnswered('c3', 's1'), isAnswered('c3', 's2'), isAnswered('c3', 's3')]).toEqual([false, false, true]);
    simulation.kernel.runUntil(600_000);
    expect([isAnswered('c3', 's1'), isAnswered('c3', 's2')]).toEqual([true, true]);
    expect(faultLines()).toEqual([
      [1_000, `start-${kind}`, { fault: 7, targets: ['s1', 's2'] }],
      [501_000, `stop-${kind}`, { fault: 7, targets: ['s1', 's2'] }],
    ]);
  });
});

describe('the state of a process and its disk', () => {
  test.each([
    ['crash', 1, 30, 30],
    ['power-loss', 1, 10, 20],
    ['disk-loss', 1, 0, 0],
    ['pause', 0, 30, 30],
  ] as const)('after a %s: %i restart, %i to %i of 10 synced and 20 unsynced records', (kind, restarts, min, max) => {
    const { simulation } = fieldUnder([fault(kind, ['s1'], 10_000)]);
    const node = simulation.nodeNamed('s1');
    for (let i = 0; i < 10; i++) node.disk.append('log', i);
    node.disk.sync();
    // A sync takes 2.1 ms at most.
    simulation.kernel.runUntil(5_000);
    for (let i = 0; i < 20; i++) node.disk.append('log', i);
    simulation.kernel.runUntil(600_000);
    expect(node.epoch).toBe(restarts);
    expect(node.disk.read('log').length).toBeGreaterThanOrEqual(min);
    expect(node.disk.read('log').length).toBeLessThanOrEqual(max);
  });
});

describe('primaries', () => {
  test('are the leaders at the start of the fault', () => {
    let leader = 's2';
    const field = fieldUnder([fault('crash', 'primaries')], { isPrimary: (name) => name === leader });
    leader = 's4';
    field.simulation.kernel.runUntil(2_000);
    leader = 's5';
    field.simulation.kernel.runUntil(600_000);
    expect(field.faultLines().map(([, , value]) => value)).toEqual([
      { fault: 7, targets: ['s4'] },
      { fault: 7, targets: ['s4'] },
    ]);
    expect(field.simulation.nodes.filter((node) => node.epoch > 0).map(({ name }) => name)).toEqual(['s4']);
  });

  test('are the first server when nobody leads, so that the fault still happens', () => {
    const { simulation, faultLines } = fieldUnder([fault('crash', 'primaries')]);
    simulation.kernel.runUntil(2_000);
    expect(faultLines()[0]?.[2]).toEqual({ fault: 7, targets: ['s1'] });
  });
});

const slowCpu = (micros: number, id = 1): FaultOf<'slow-cpu'> => {
  return { kind: 'slow-cpu', id, atMicros: 1_000, durationMicros: 500_000, targets: ['s1'], micros };
};

/** When ten messages that leave c1 together have been served by a server, in microseconds after they were sent. */
function servedAfter(target: string, atMicros: number, faults: readonly FaultOf<'slow-cpu'>[]): readonly number[] {
  const { simulation } = fieldUnder(faults);
  const times: number[] = [];
  const node = simulation.nodeNamed(target);
  simulation.kernel.runUntil(atMicros);
  const { program } = node;
  if (program !== undefined) program.receive = () => void times.push(simulation.kernel.nowMicros - atMicros);
  for (let i = 0; i < 10; i++) simulation.kernel.network.send(simulation.nodeNamed('c1'), node, { kind: 'work' });
  simulation.kernel.runUntil(atMicros + 400_000);
  return times;
}

test('slow-cpu: events run one at a time, each delayed by the given time', () => {
  const times = servedAfter('s1', 2_000, [slowCpu(10_000)]);
  expect(times).toHaveLength(10);
  for (let i = 1; i < 10; i++) expect((times[i] ?? 0) - (times[i - 1] ?? 0)).toBe(10_000);
});

test('slow-cpu slows nobody else, and nobody when it is over', () => {
  const others = [
    servedAfter('s1', 2_000, []),
    servedAfter('s1', 600_000, [slowCpu(10_000)]),
    servedAfter('s2', 2_000, [slowCpu(10_000)]),
  ];
  // Ten messages that leave together arrive within the tail of a region: 0.5 ms and 62 times 0.3 ms.
  for (const times of others) {
    expect(times).toHaveLength(10);
    expect(Math.max(...times)).toBeLessThan(20_000);
  }
});

test('two that overlap add up', () => {
  const times = servedAfter('s1', 2_000, [slowCpu(6_000, 1), slowCpu(5_000, 2)]);
  expect((times[9] ?? 0) - (times[8] ?? 0)).toBe(11_000);
});
