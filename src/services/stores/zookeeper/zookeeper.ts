import { existsSync } from 'node:fs';
import type * as Net from 'node:net';
import { text } from 'node:stream/consumers';
import type { HostContext } from '../../definition/nodes/live-role.ts';
import type { NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { importPackage } from '../../support/machine.ts';
import { commandStore, formatConfigFile, type StoreOptions } from '../command-store.ts';
import { findHost } from '../requests.ts';
import { PORT, ZooKeeperSession } from './client.ts';

/** Debian installs zkServer.sh outside the PATH. */
const DEBIAN_PROGRAM = '/usr/share/zookeeper/bin/zkServer.sh';
const PROGRAM = existsSync(DEBIAN_PROGRAM) ? DEBIAN_PROGRAM : 'zkServer.sh';

function buildFiles({ host, hosts }: HostContext, { settings }: StoreOptions): Readonly<Record<string, string>> {
  const addresses = hosts.map(({ name, address }) => (name === host.name ? host.bind : address));
  const config = {
    dataDir: 'data',
    clientPort: PORT,
    clientPortAddress: host.bind,
    'admin.enableServer': 'false',
    // The leader drops a follower after four ticks without an answer.
    tickTime: 500,
    initLimit: 20,
    syncLimit: 4,
    maxSessionTimeout: 60_000,
    ...Object.fromEntries(addresses.map((address, i) => [`server.${i + 1}`, `${address}:2888:3888`])),
  };
  const id = hosts.findIndex(({ name }) => name === host.name) + 1;
  return { 'zoo.cfg': formatConfigFile({ ...config, ...settings }, '='), 'data/myid': `${id}\n` };
}

async function isLeader(host: string): Promise<boolean> {
  const { connect } = await importPackage<typeof Net>('node:net');
  const socket = connect({ host, port: PORT, timeout: 2_000 });
  socket.on('timeout', () => socket.destroy());
  socket.write('srvr');
  return (await text(socket)).includes('Mode: leader');
}

/**
 * A ZooKeeper ensemble on port 2181. It has three hosts by default. `settings` go to zoo.cfg.
 *
 * @experimental
 * @example
 * ```ts
 * import { zookeeper } from 'capcheck';
 *
 * const nodes = { keeper: zookeeper({ count: 5, settings: { snapCount: 100 } }) };
 * ```
 */
export function zookeeper(options: StoreOptions = {}): NodeDefinition {
  return commandStore('zookeeper', options, {
    argv: [PROGRAM, 'start-foreground', './zoo.cfg'],
    requires: [{ program: PROGRAM, install: 'apt-get install zookeeper' }],
    tools: ['java'],
    env: { SERVER_JVMFLAGS: '-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1', JMXDISABLE: 'true', ZOO_LOG_DIR: '.' },
    files: (context) => buildFiles(context, options),
    ready: async ({ host }) => (await ZooKeeperSession.open(host.name)).close(),
    leader: ({ hosts }) => findHost(hosts, isLeader),
  });
}
