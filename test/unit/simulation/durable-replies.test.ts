import { expect, test } from 'vitest';
import { BROKEN_INVARIANT } from '../../../src/history/observations.ts';
import type { Host } from '../../../src/simulation/host.ts';
import { Simulation } from '../../../src/simulation/simulation.ts';
import type { Task } from '../../../src/simulation/task.ts';

const PLACE = { rack: 'r', zone: 'z', region: 'eu' };

function* perform(host: Host, steps: string): Task<void> {
  for (const [verb, log, count] of steps.split(', ').map((step) => step.split(' '))) {
    if (verb === 'append') host.append(log!, {});
    if (verb === 'truncate') host.replace(log!, host.read(log!).slice(0, Number(count)));
    if (verb === 'sync') yield* host.sync(log!);
    if (verb === 'assert') host.assertDurableReply(log!);
    if (verb === 'next') host.assertNextWriteDurable();
    if (verb === 'read') host.read(log!);
    if (verb === 'count') host.assertSynced(log!, Number(count));
  }
}

function breaksInvariant(steps: string): boolean {
  const simulation = new Simulation(1);
  simulation.addNode('server', PLACE, 'server', (host) => ({
    receive: (request) => host.serve(request, perform(host, steps)),
  }));
  simulation.addNode('client', PLACE, 'client', (host) => ({
    start: () => void host.ask('server', { kind: 'put' }),
    receive: () => undefined,
  }));
  simulation.start();
  simulation.kernel.runUntil(1_000_000);
  return simulation.recorder.operations.some(({ f }) => f === BROKEN_INVARIANT);
}

test.each([
  ['append wal', false],
  ['read wal, assert wal', false],
  ['next, truncate wal 0', true],
  ['truncate wal 0, assert wal', true],
  ['truncate wal 0, assert wal, sync wal', false],
  ['next, append wal', true],
  ['next, append wal, sync wal, append cursor', false],
  ['next, sync wal, append wal', true],
  ['next, append wal, sync cursor', true],
  ['append wal, assert wal', true],
  ['append wal, assert wal, sync wal, append wal', false],
])('a reply after "%s" is early: %s', (steps, isEarly) => {
  expect(breaksInvariant(steps)).toBe(isEarly);
});

test('a misspelt log is refused', () => {
  expect(() => breaksInvariant('append wal, assert wall')).toThrow('unknown log "wall"');
});

test.each([
  ['append wal, count wal 1', true],
  ['append wal, sync wal, append wal, count wal 1', false],
  ['append wal, sync wal, append wal, count wal 2', true],
  ['append wal, sync wal, count wall 1', true],
  ['append wal, append wal, sync wal, truncate wal 1, count wal 1', false],
  ['append wal, append wal, sync wal, truncate wal 1, append wal, count wal 2', true],
])('"%s" counts an unsynced record: %s', (steps, isWrong) => {
  expect(breaksInvariant(steps)).toBe(isWrong);
});
