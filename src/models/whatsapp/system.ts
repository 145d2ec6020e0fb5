import { drawAllButSpares, storeFaultTargets } from 'capcheck/unstable/parts';
import { type DefinedSystem, defineSystem, numericSettings, type Settings } from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { Device } from './clients/device.ts';
import { ORIGINAL } from './original.ts';
import { ChatServer } from './servers/chat-server.ts';
import { CONFIG, type Config, IMPATIENT_TIMEOUTS_MICROS, PUSH_GATEWAY, SEND_TIMEOUT_MICROS } from './servers/config.ts';
import { Directory } from './servers/directory.ts';
import { PushGateway } from './servers/push-gateway.ts';
import { ShardServer } from './servers/shard-server.ts';
import { SETTING_RANGES, shardRoles, supports } from './supported-clusters.ts';
import { VARIANTS } from './variants.ts';
import { makeTopology, PHASES, WORKLOAD } from './workload.ts';

/** Default for plans without the setting: no short client timeouts. */
const DEFAULT_SETTINGS: Settings = { impatientTimeoutMicros: SEND_TIMEOUT_MICROS };

/**
 * WhatsApp's messaging system: device sessions, user shards with a synchronous backup, and store-and-forward between
 * regions.
 */
export const WHATSAPP: DefinedSystem<Config> = defineSystem({
  name: 'whatsapp',
  title: 'messages that arrive once and in order, with truthful ticks',
  original: ORIGINAL,
  claim: CLAIM,
  mechanisms: CONFIG,
  variants: VARIANTS,
  tourVariants: ['resend-without-dedupe'],
  phases: PHASES,
  upgrade: { by: 'hot-swap', canRollBack: true },
  faultTargets(kind, topology) {
    if (kind === 'slow-dependency') return [PUSH_GATEWAY];
    return storeFaultTargets(kind, topology, kind === 'disk-loss');
  },
  drawTopology: () => makeTopology(),
  drawSettings: (random) => ({
    sessionsAtOnce: random.pick([2, 3, 50]),
    connectionsPerSecond: random.pick([2, 1_000]),
    impatientTimeoutMicros: random.pick(IMPATIENT_TIMEOUTS_MICROS),
  }),
  settingRanges: SETTING_RANGES,
  supports,
  drawCore: (random, topology) => drawAllButSpares(random, topology, shardRoles(topology)),
  workload: WORKLOAD,
  server(host, { topology, settings, mechanisms: config }) {
    if (host.name === PUSH_GATEWAY) return new PushGateway(host);
    const directory = new Directory(topology);
    const shard = topology.servers.find(({ name }) => name === host.name)?.quorum;
    if (shard !== undefined) return new ShardServer(host, shard, directory, config);
    const limits = numericSettings(['sessionsAtOnce', 'connectionsPerSecond'], settings);
    return new ChatServer({ host, ...config, ...limits, directory });
  },
  client(host, { topology, servers, settings }) {
    const { region } = topology.clients.find(({ name }) => name === host.name)!;
    const local = topology.servers.filter((server) => server.region === region && server.quorum === undefined);
    const chatServers = servers.filter((server) => local.some(({ name }) => name === server));
    const timeouts = numericSettings(['impatientTimeoutMicros'], { ...DEFAULT_SETTINGS, ...settings });
    return new Device({ host, servers: chatServers, ...timeouts });
  },
});
