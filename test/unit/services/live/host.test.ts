import { expect, test } from 'vitest';
import type { StartContext } from '../../../../src/services/definition/nodes/live-role.ts';
import { node } from '../../../../src/services/definition/nodes/node.ts';
import { implementationOf } from '../../../../src/services/definition/nodes/node-definition.ts';
import type { LiveCluster } from '../../../../src/services/live/driver/cluster.ts';
import { beginFault, type Injection } from '../../../../src/services/live/driver/faults.ts';
import { RunningHost } from '../../../../src/services/live/driver/host.ts';
import type { DriverJournal } from '../../../../src/services/live/driver/journal.ts';
import { THIS_MACHINE } from '../../../../src/services/live/driver/machine.ts';

test('a crash ends only when the machine has started the server again', async () => {
  const events: string[] = [];
  const connect = () => new Promise((resolve) => setImmediate(() => resolve(events.push('runs'))));
  const host = new RunningHost('n1', 'n', { ...THIS_MACHINE, awaitSpawned: connect }, () => [], {} as DriverJournal);
  const cluster = { host: (_name) => host } as LiveCluster;
  const heal = await beginFault({ cluster } as Injection, 'crash', { targets: ['n1'] });
  await heal();
  events.push('ended');
  expect(events).toEqual(['runs', 'ended']);
});

test('a live node() finds its data folder in HOME and CAPCHECK_DATA', () => {
  const context = { host: { name: 'api', data: '/disk/api' }, directory: 'test/fixtures/live', version: 1 };
  const [process] = implementationOf(node('register.js')).live!.processes(context as StartContext);
  expect(process!.env).toMatchObject({ HOME: '/disk/api', CAPCHECK_DATA: '/disk/api' });
});
