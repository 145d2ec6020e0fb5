import { groupBy } from 'capcheck/unstable/checkers';
import { hasRoles, prefixRole, type Role, singleRole } from 'capcheck/unstable/parts';
import { type Cluster, numericSettings, type SettingRanges, type Topology } from 'capcheck/unstable/simulation';
import { PUSH_GATEWAY } from './servers/config.ts';

export const SETTING_RANGES: SettingRanges = {
  sessionsAtOnce: [1, 2_000_000],
  connectionsPerSecond: [1, 1_000_000],
  impatientTimeoutMicros: [1_000, 5_000_000],
};

const CHAT = prefixRole('chat-');
/** All devices of a region may connect at once, and must be admitted well before their sends time out. */
const CONNECT_SECONDS = 2;

/** Each shard needs a primary and a standby. */
export function shardRoles({ servers, clients }: Topology): readonly Role[] {
  const shards = new Set([...servers, ...clients].flatMap(({ quorum }) => quorum ?? []));
  return [...shards].map((shard) => ({ name: `servers of ${shard}`, has: ({ quorum }) => quorum === shard, min: 2 }));
}

export function supports({ topology, settings }: Cluster): true | string {
  const homeless = topology.clients.find(({ quorum }) => quorum === undefined);
  if (homeless !== undefined) return `${homeless.name} needs a "quorum" that specifies its user's shard`;
  const limits = numericSettings(['sessionsAtOnce', 'connectionsPerSecond'], settings);
  for (const [region, { length: devices }] of groupBy(topology.clients, (client) => client.region)) {
    const { length: servers } = topology.servers.filter((server) => CHAT.has(server) && server.region === region);
    if (devices > servers * limits.sessionsAtOnce)
      return `${region} has ${devices} devices, but its chat servers have room for ${servers * limits.sessionsAtOnce} (sessionsAtOnce)`;
    if (devices > servers * limits.connectionsPerSecond * CONNECT_SECONDS)
      return `the chat servers of ${region} cannot admit its ${devices} devices within ${CONNECT_SECONDS} seconds (connectionsPerSecond)`;
  }
  return hasRoles(topology, [...shardRoles(topology), CHAT, singleRole(PUSH_GATEWAY)]);
}
