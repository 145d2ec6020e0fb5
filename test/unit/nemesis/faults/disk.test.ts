import { expect, test } from 'vitest';
import type { FaultOf } from '../../../../src/nemesis/faults/catalogue.ts';
import { Nemesis } from '../../../../src/nemesis/nemesis.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import { type Field, fieldUnder } from '../../../helpers/nemesis.ts';
import { logOf, logOfOther, upTo, write } from '../../../helpers/server-log.ts';

const END_MICROS = 501_000;

function under(kind: 'full-disk' | 'stalled-disk' | 'hung-disk', id = 3): Field {
  return fieldUnder([{ kind, id, atMicros: 1_000, durationMicros: END_MICROS - 1_000, targets: ['s1'] }]);
}

test('full-disk: a write crashes its process, which restarts when space is freed', () => {
  const field = under('full-disk');
  field.simulation.kernel.runUntil(2_000);
  expect(field.isAnswered('c2', 's1')).toBe(true);
  write(field, 1, 3);
  expect(field.isAnswered('c2', 's1')).toBe(false);
  expect(logOf(field)).toEqual([]);
  field.simulation.kernel.runUntil(END_MICROS);
  expect(field.isAnswered('c2', 's1')).toBe(true);
  write(field, 1, 3);
  expect(logOf(field)).toEqual(upTo(3));
  const [, crash, restart] = field.faultLines().map(([, f, value]) => [f, value]);
  expect([crash, restart]).toEqual([
    ['start-crash', { fault: 3, targets: ['s1'] }],
    ['stop-crash', { fault: 3, targets: ['s1'] }],
  ]);
});

test('full-disk: a process whose write fails sends nothing more, even in the same event', () => {
  const simulation = new Simulation(1);
  const place = { rack: 'r', zone: 'z', region: 'g' };
  const answers: unknown[] = [];
  simulation.addNode('s1', place, 'server', (host) => ({
    receive(request) {
      host.append('log', 1);
      host.observe('written', 1);
      request.reply('written');
    },
  }));
  simulation.addNode('c1', place, 'client', (host) => ({
    receive: () => undefined,
    start: () => host.ask('s1', { kind: 'write' }).onResolved((reply) => answers.push(reply)),
  }));
  const fault: FaultOf<'full-disk' | 'stalled-disk' | 'lying-fsync'> = {
    kind: 'full-disk',
    id: 3,
    atMicros: 0,
    durationMicros: END_MICROS,
    targets: ['s1'],
  };
  const nemesis = new Nemesis(simulation, [fault]);
  simulation.start();
  simulation.kernel.runUntil(END_MICROS - 1);
  expect(simulation.nodeNamed('s1').isRunning).toBe(false);
  nemesis.heal();
  expect(answers).toEqual([]);
  expect(simulation.recorder.operations.map(({ f }) => f)).not.toContain('written');
  expect(simulation.nodeNamed('s1').isRunning).toBe(true);
});

test('stalled-disk: no sync ends before the fault does', () => {
  const field = under('stalled-disk');
  const { simulation } = field;
  simulation.kernel.runUntil(2_000);
  let endedAt = 0;
  simulation.nodeNamed('s1').disk.append('log', 1);
  simulation
    .nodeNamed('s1')
    .disk.sync()
    .onResolved(() => (endedAt = simulation.kernel.nowMicros));
  simulation.kernel.runUntil(600_000);
  expect(endedAt).toBe(END_MICROS);
});

test('hung-disk: what was written meanwhile can be read, and is lost in the end', () => {
  const field = under('hung-disk');
  const { kernel } = field.simulation;
  kernel.runUntil(2_000);
  write(field, 1, 20);
  kernel.runUntil(END_MICROS - 1);
  expect(logOf(field)).toEqual(upTo(20));
  kernel.runUntil(END_MICROS);
  expect(logOf(field).length).toBeLessThan(20);
  const sync = field.simulation.nodeNamed('s1').disk.sync();
  kernel.runUntil(2 * END_MICROS);
  expect(sync.isDone).toBe(true);
});

test('other disks stay as they are', () => {
  for (const kind of ['full-disk', 'stalled-disk'] as const) expect(logOfOther(under(kind)), kind).toEqual(['kept']);
});

const SLOW: FaultOf<'slow-disk'> = {
  kind: 'slow-disk',
  id: 1,
  atMicros: 1_000,
  durationMicros: 500_000,
  targets: ['s1'],
  micros: 40_000,
};

test('slow-disk: syncs take the given time longer while it lasts', () => {
  const { simulation } = fieldUnder([SLOW]);
  const { disk } = simulation.nodeNamed('s1');
  const syncTakes = (): number => {
    const begun = simulation.kernel.nowMicros;
    let ended = Infinity;
    disk.sync().onResolved(() => (ended = simulation.kernel.nowMicros));
    simulation.kernel.runUntil(begun + 100_000);
    return ended - begun;
  };
  simulation.kernel.runUntil(1_000);
  expect(syncTakes()).toBeGreaterThanOrEqual(40_200);
  simulation.kernel.runUntil(600_000);
  // 0.2 ms and an exponential part of mean 0.3 ms, cut off at 6.2 times that.
  expect(syncTakes()).toBeLessThan(2_100);
});
