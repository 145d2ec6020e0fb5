import { expect, test } from 'vitest';
import { AuditLog } from '../../../../src/models/parts/audit-log.ts';
import { DurableQueue } from '../../../../src/models/stripe/servers/webhooks.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Node, Program } from '../../../../src/simulation/node.ts';
import type { Message } from '../../../../src/simulation/request.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import type { Task } from '../../../../src/simulation/task.ts';

const PLACE = { rack: 'r', zone: 'z', region: 'g' };

/** One node that runs `start`, and runs it again after each crash. */
function oneNode(start: (host: Host<Message>) => void): { readonly simulation: Simulation; readonly node: Node } {
  const simulation = new Simulation(1);
  const programOn = (host: Host<Message>): Program => ({ start: () => start(host), receive: () => undefined });
  const node = simulation.addNode('n', PLACE, 'server', programOn);
  simulation.start();
  return { simulation, node };
}

test('a queue hands items on in order, again until they are taken', () => {
  const taken: number[] = [];
  let refusals = 3;
  const { simulation } = oneNode((host) => {
    const queue = new DurableQueue<number>(host, 'q');
    function* handOn(items: readonly number[]): Task<boolean> {
      yield* host.sleep(100);
      if (refusals-- > 0) return false;
      taken.push(...items);
      return true;
    }
    host.spawn('run', queue.run(handOn));
    host.spawn('add', queue.add(1, 2));
    host.spawn('add more', queue.add(3));
  });
  simulation.kernel.runUntil(100_000);
  expect(taken).toEqual([1, 2, 3]);
});

test('after a power loss, a queue resumes from its durable state and may redeliver', () => {
  const taken: number[] = [];
  let isReady = false;
  const { simulation, node } = oneNode((host) => {
    const queue = new DurableQueue<number>(host, 'q');
    function* handOn(items: readonly number[]): Task<boolean> {
      yield* host.sleep(1_000);
      if (isReady) taken.push(...items);
      return isReady;
    }
    host.spawn('run', queue.run(handOn));
    if (host.restarts === 0) host.spawn('add', queue.add(1, 2));
  });
  simulation.kernel.runUntil(50_000);
  simulation.losePower(node);
  isReady = true;
  simulation.restart(node);
  simulation.kernel.runUntil(100_000);
  expect(taken).toEqual([1, 2]);
});

test('a journal states each entry when it is durable, under its number', () => {
  const { simulation, node } = oneNode((host) => {
    const journal = new AuditLog<{ readonly what: string }>(host, 'entry');
    journal.start();
    if (host.restarts > 0) return;
    host.spawn('one', journal.append([{ what: 'a' }]));
    host.spawn('two', journal.append([{ what: 'b' }, { what: 'c' }]));
  });
  expect(simulation.recorder.operations).toEqual([]);
  simulation.kernel.runUntil(50_000);
  const values = simulation.recorder.operations.map(({ value }) => value);
  expect(values).toEqual([
    { entry: 0, what: 'a' },
    { entry: 1, what: 'b' },
    { entry: 2, what: 'c' },
  ]);
  simulation.crash(node);
  simulation.restart(node);
  simulation.kernel.runUntil(100_000);
  expect(simulation.recorder.operations).toHaveLength(3);
});

test('entries that a crash kept a journal from reporting are reported after the restart', () => {
  const { simulation, node } = oneNode((host) => {
    const journal = new AuditLog<{ readonly what: string }>(host, 'entry');
    journal.start();
    if (host.restarts === 0) host.spawn('one', journal.append([{ what: 'a' }]));
  });
  simulation.crash(node);
  simulation.kernel.runUntil(10_000);
  expect(simulation.recorder.operations).toEqual([]);
  simulation.restart(node);
  simulation.kernel.runUntil(50_000);
  expect(simulation.recorder.operations.map(({ value }) => value)).toEqual([{ entry: 0, what: 'a' }]);
});
