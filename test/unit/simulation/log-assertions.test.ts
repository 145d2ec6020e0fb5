import { expect, test } from 'vitest';
import { fieldUnder } from '../../helpers/nemesis.ts';

test.each([
  ['an equal entry', 'a', 0, { value: 1 }, 0],
  ['another position', 'a', 1, { value: 2 }, 0],
  ['another log', 'b', 0, { value: 2 }, 0],
  ['another entry', 'a', 0, { value: 2 }, 1],
  ['a no-op', 'a', 0, null, 1],
])('assertAgreed compares the commit of a lost node with %s', (_, log, position, entry, violations) => {
  const field = fieldUnder([]);
  const { simulation } = field;
  field.hostNamed('s1').assertAgreed('a', 0, { value: 1 });
  simulation.loseDisk(simulation.nodeNamed('s1'));
  field.hostNamed('s2').assertAgreed(log, position, entry);
  expect(simulation.recorder.operations).toHaveLength(violations);
});

test('readReplaced returns the durable records of a log until their replacement is synced', () => {
  const field = fieldUnder([]);
  const { kernel } = field.simulation;
  const host = field.hostNamed('s1');
  const sync = (): void => {
    field.simulation.nodeNamed('s1').disk.sync('log');
    kernel.runUntil(kernel.nowMicros + 1_000_000);
  };
  host.append('log', 'synced');
  sync();
  host.append('log', 'unsynced');
  host.replace('log', []);
  expect(host.readReplaced('log')).toEqual(['synced']);
  sync();
  expect(host.readReplaced('log')).toEqual([]);
});
