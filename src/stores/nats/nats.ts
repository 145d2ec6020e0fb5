import type { HostContext } from '../../definition/nodes/live-role.ts';
import type { NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { commandStore, formatLines, type StoreOptions } from '../command-store.ts';
import { ADMIN, describeStreams, manage, PORT } from './connection.ts';
import { hostOfServer, peerRemoval } from './peer-removal.ts';

const ROUTE_PORT = 6222;

function formatConfig({ host: { name, bind, address }, hosts }: HostContext, { settings }: StoreOptions): string {
  const routes = hosts.map((peer) => `"nats://${peer.address}:${ROUTE_PORT}"`).join(', ');
  return [
    `server_name: ${name}`,
    `listen: "${bind}:${PORT}"`,
    `cluster { name: main, listen: "${bind}:${ROUTE_PORT}", cluster_advertise: "${address}:${ROUTE_PORT}", routes: [${routes}] }`,
    `accounts { $SYS { users: [{ user: ${ADMIN}, password: ${ADMIN} }] } }`,
    `jetstream {\n${formatLines({ store_dir: 'jetstream', ...settings }, ': ')}}\n`,
  ].join('\n');
}

/**
 * A NATS cluster with JetStream on port 4222. `count` defaults to 3 and must be at least 2. `settings` go in the
 * configuration's `jetstream` block.
 *
 * @experimental
 * @example
 * ```ts
 * import { nats } from 'capcheck';
 *
 * const nodes = { broker: nats({ settings: { sync_interval: 'always' } }) };
 * ```
 */
export function nats(options: StoreOptions = {}): NodeDefinition {
  if (options.count === 1) throw new TypeError('nats(): count must be at least 2, not 1');
  return commandStore('nats', options, {
    argv: ({ mode }) => ['nats-server', '-c', 'nats.conf', ...(mode === undefined ? [] : ['--name', mode])],
    faults: options.count === 2 ? [] : [peerRemoval],
    requires: [
      { program: 'nats-server', install: 'apt-get install nats-server' },
      { package: '@nats-io/transport-node', install: 'npm install @nats-io/transport-node' },
      { package: '@nats-io/jetstream', install: 'npm install @nats-io/jetstream' },
    ],
    files: (context) => ({ 'nats.conf': formatConfig(context, options) }),
    ready: ({ host }) => manage(host.name, describeStreams),
    leader: async ({ hosts }) =>
      hostOfServer((await Promise.any(hosts.map(({ name }) => manage(name, describeStreams))))[0]?.cluster?.leader),
  });
}
