import { positiveSettings, type Settings, type System, type SystemPlan } from '../system.ts';
import { ChatServer } from './chat-server.ts';
import { CLAIM } from './claim.ts';
import { IMPATIENT_TIMEOUTS_MICROS, SEND_TIMEOUT_MICROS } from './config.ts';
import { Device } from './device.ts';
import { Directory } from './directory.ts';
import { PushGateway } from './push-gateway.ts';
import { ShardServer } from './shard-server.ts';
import { mechanismsOf, WHATSAPP_VARIANTS } from './variants.ts';
import { drawWhatsappOperations, makeTopology, PHASES, PUSH_GATEWAY } from './workload.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { addClients } from '../../workloads/client-program.ts';

/** Default for plans without the setting: no short client timeouts. */
const PATIENT: Settings = { impatientTimeoutMicros: SEND_TIMEOUT_MICROS };

/** Clock faults affect only servers that hold or grant leases. */
const CLOCK_FAULTS: readonly string[] = ['clock-offset', 'clock-drift', 'clock-jump', 'clock-rates', 'leap-second'];

/** Messages between phones: sessions, shards of users with a synchronous backup, store and forward between regions. */
export const WHATSAPP: System = {
  name: 'whatsapp',
  title: 'messages that arrive once and in order, with truthful ticks',
  claim: CLAIM,
  variants: WHATSAPP_VARIANTS,
  phases: PHASES,
  faultTargets(kind, { servers }) {
    if (kind === 'slow-dependency') return [PUSH_GATEWAY];
    const isOfShards = CLOCK_FAULTS.includes(kind) || kind === 'disk-loss';
    return servers.filter(({ votes }) => votes || !isOfShards).map(({ name }) => name);
  },
  drawTopology: () => makeTopology(),
  drawSettings: (random) => ({
    sessionsAtOnce: random.pick([2, 3, 50]),
    connectionsPerSecond: random.pick([2, 1_000]),
    impatientTimeoutMicros: random.pick(IMPATIENT_TIMEOUTS_MICROS),
  }),
  drawOperations: (random, topology, _settings, count) => drawWhatsappOperations(random, topology, count),
  build: buildWhatsapp,
};

function buildWhatsapp(simulation: Simulation, plan: SystemPlan): void {
  const { topology, variant, settings } = plan;
  const mechanisms = mechanismsOf(variant);
  const directory = new Directory(topology);
  const limits = positiveSettings(['sessionsAtOnce', 'connectionsPerSecond'], settings);
  const { impatientTimeoutMicros } = positiveSettings(['impatientTimeoutMicros'], { ...PATIENT, ...settings });
  for (const server of topology.servers) {
    const { name, quorum } = server;
    simulation.addNode(name, server, 'server', (host) => {
      if (quorum !== undefined) return new ShardServer(host, quorum, directory, mechanisms);
      return name === PUSH_GATEWAY ? new PushGateway(host) : new ChatServer(host, directory, limits, mechanisms);
    });
  }
  addClients(simulation, plan, PHASES, (host, { home, region }) => {
    const servers = [home, ...directory.chatServersIn(region).filter((name) => name !== home)];
    return new Device(host, servers, mechanisms, impatientTimeoutMicros);
  });
}
