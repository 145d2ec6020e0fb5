import { expect, test } from 'vitest';
import { Directory } from '../../../../src/models/whatsapp/servers/directory.ts';
import type { Attach, ShardMessage } from '../../../../src/models/whatsapp/servers/messages.ts';
import { ShardServer } from '../../../../src/models/whatsapp/servers/shard-server.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { clusterOf } from '../../../helpers/cluster.ts';
import type { PrimaryBackupMessage } from '../../../../src/models/parts/primary-backup-log.ts';
import { CONFIG } from '../../../../src/models/whatsapp/servers/config.ts';

const SECOND = 1_000_000;
const MINUTE = 60 * SECOND;
const NAMES = ['n1', 'n2', 'n3'];

test('after a partition of a minute, a session that attaches makes an idle shard elect a primary', () => {
  const directory = new Directory({
    servers: NAMES.map((name) => ({ name, rack: name, zone: name, region: 'eu', quorum: 'shard', votes: true })),
    clients: [{ name: 'user', home: 'n1', rack: 'n1', zone: 'n1', region: 'eu', quorum: 'shard' }],
  });
  const servers = new Map<string, ShardServer>();
  function* attach(host: Host<Message>): Task<void> {
    yield* host.sleep(MINUTE + 1);
    const message: Attach = { kind: 'attach', user: 'user', session: 's', connection: 1 };
    host.send('n2', message);
  }
  const start = (host: Host<Message>): void => {
    if (host.name === 'session') return void host.spawn('attach', attach(host));
    servers.set(host.name, new ShardServer(host, 'shard', directory, CONFIG));
    servers.get(host.name)?.start();
  };
  const receive = (request: Request<PrimaryBackupMessage | ShardMessage>, { name }: Host): void =>
    servers.get(name)?.receive(request);
  const simulation = clusterOf({ start, receive }, { names: [...NAMES, 'session'] });
  const { kernel } = simulation;
  const links = NAMES.flatMap((from) => NAMES.map((to) => [from, to] as const)).filter(([from, to]) => from !== to);
  for (const link of links) kernel.network.beginCut(...link);
  simulation.start();
  kernel.runUntil(MINUTE);
  for (const link of links) kernel.network.endCut(...link);
  kernel.runUntil(MINUTE + SECOND);
  expect(NAMES.filter((name) => servers.get(name)?.isPrimary())).toHaveLength(1);
});
