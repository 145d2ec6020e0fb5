import { addClients, type DefinedSystem, defineSystem } from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { Session, ShopClient } from './clients/client.ts';
import { ORIGINAL } from './original.ts';
import { DEFAULT_CONFIG, readConfig } from './servers/config.ts';
import type { Seed } from './servers/membership.ts';
import { Operator, OPERATOR } from './clients/operator.ts';
import { DynamoServer } from './servers/server.ts';
import { SETTING_RANGES, supports } from './supported-clusters.ts';
import { VARIANTS } from './variants.ts';
import { drawTopology, PHASES, smallWorkloads, WORKLOAD } from './workload.ts';

/** Dynamo's key-value store with a shopping cart on top (DeCandia et al., SOSP 2007). */
export const DYNAMO: DefinedSystem = defineSystem({
  name: 'dynamo',
  title: 'a shopping cart that accepts every addition and merges later',
  original: ORIGINAL,
  claim: CLAIM,
  variants: VARIANTS,
  tourVariants: ['no-anti-entropy'],
  phases: PHASES,
  /** All but W-1 servers must recover, so that at least one copy of every acknowledged write survives. */
  drawCore: (random, { servers }) =>
    random
      .shuffle(servers)
      .slice(DEFAULT_CONFIG.writeQuorum - 1)
      .map(({ name }) => name),
  drawTopology,
  drawSettings: () => ({ ...DEFAULT_CONFIG }),
  settingRanges: SETTING_RANGES,
  supports,
  workload: WORKLOAD,
  smallWorkloads,
  build(simulation, plan) {
    const { topology, operations, settings } = plan;
    const { servers, clients } = topology;
    const config = readConfig(settings);
    // Servers that join later start outside the ring.
    const isLate = (name: string): boolean => operations.some(({ f, value }) => f === 'join' && value === name);
    const seeds = servers.map(({ name, zone }): Seed => ({
      name,
      place: zone,
      status: isLate(name) ? 'outside' : 'member',
    }));
    for (const { name, ...place } of servers)
      simulation.addNode(name, place, 'server', (host) => new DynamoServer(host, config, seeds));
    // Each client tries its local coordinator first. The order of the other coordinators differs between clients.
    addClients(simulation, plan, (host, client) => {
      const others = servers.filter(({ name }) => name !== client.home).map(({ name }) => name);
      const start = others.length === 0 ? 0 : clients.indexOf(client) % others.length;
      const coordinators = [client.home, ...others.slice(start), ...others.slice(0, start)];
      return new ShopClient({ host, session: new Session({ host, config, coordinators }) });
    });
    // The operator has a region of its own, which no partition cuts off.
    const orders = operations.filter(({ client }) => client === OPERATOR);
    if (orders.length === 0) return;
    const place = { rack: 'office', zone: 'office', region: 'office' };
    const { quietMicros } = simulation.phases!;
    simulation.addNode(OPERATOR, place, 'client', (host) => new Operator({ host, operations: orders, quietMicros }));
  },
});
