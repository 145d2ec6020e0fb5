import type { HostContext } from '../../definition/nodes/live-role.ts';
import type { NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { commandStore, formatLines, type StoreOptions } from '../command-store.ts';
import { waitUntil } from '../requests.ts';
import { ADMIN, describeStreams, manage, PORT } from './connection.ts';
import { hostOfServer, peerRemoval } from './peer-removal.ts';

const ROUTE_PORT = 6222;
const MAX_REPLICAS = 5;
const PROBE_STREAM = 'capcheck-placement';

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
 * A new cluster answers as soon as it has a leader, but can place a replica only on servers whose statistics have
 * reached that leader. No request reports this, so we create a stream and delete it again.
 */
async function awaitPlacement(host: string, servers: number): Promise<void> {
  const stream = { name: PROBE_STREAM, num_replicas: Math.min(servers, MAX_REPLICAS) };
  await waitUntil('replicas can be placed', () => manage(host, (streams) => streams.add(stream)));
  await waitUntil('the trial stream is deleted', () =>
    manage(host, async (streams) => {
      if (!(await streams.names().next()).includes(PROBE_STREAM)) return true;
      return streams.delete(PROBE_STREAM);
    }),
  );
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
    afterReady: ({ hosts }) => awaitPlacement(hosts[0]!.name, hosts.length),
    leader: async ({ hosts }) =>
      hostOfServer((await Promise.any(hosts.map(({ name }) => manage(name, describeStreams))))[0]?.cluster?.leader),
  });
}
