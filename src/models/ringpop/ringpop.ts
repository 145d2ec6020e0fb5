import { CLAIM } from './claim.ts';
import { PhoneClient } from './client.ts';
import { DEFAULT_CONFIG, readConfig } from './config.ts';
import { RingpopServer } from './server.ts';
import { mechanismsOf, RINGPOP_VARIANTS } from './variants.ts';
import { CELLS, drawOperations, drawTopology, PHASES } from './workload.ts';
import type { System, SystemPlan } from '../system.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { addClients } from '../../workloads/client-program.ts';

/** Clock faults do not affect the trip store, whose leases depend on bounded clock errors. */
const CLOCK_FAULTS: readonly string[] = ['clock-offset', 'clock-drift', 'clock-jump', 'clock-rates', 'leap-second'];

/**
 * Uber's dispatch on ringpop: a gossip-based ring finds nearby drivers, and a store with conditional writes assigns
 * them.
 */
export const RINGPOP: System = {
  name: 'ringpop',
  title: 'drivers for riders: membership by gossip, one trip at a time',
  claim: CLAIM,
  variants: RINGPOP_VARIANTS,
  phases: PHASES,
  faultTargets(kind, { servers }) {
    const hittable = (votes: boolean): boolean =>
      CLOCK_FAULTS.includes(kind) ? !votes : votes || kind !== 'disk-loss';
    return servers.filter(({ votes }) => hittable(votes)).map(({ name }) => name);
  },
  drawTopology,
  drawSettings: () => ({ ...DEFAULT_CONFIG }),
  drawOperations: (random, topology, _settings, count) => drawOperations(random, topology, count),
  build,
};

function build(simulation: Simulation, plan: SystemPlan): void {
  const { topology, settings, variant } = plan;
  const config = readConfig(settings);
  const mechanisms = mechanismsOf(variant);
  const nodes = topology.servers.map(({ name }) => name);
  const stores = topology.servers.filter(({ votes }) => votes).map(({ name }) => name);
  for (const { name, ...place } of topology.servers)
    simulation.addNode(
      name,
      place,
      'server',
      (host) => new RingpopServer(host, config, mechanisms, { nodes, stores, cells: CELLS }),
    );
  addClients(simulation, plan, PHASES, (host, { home }) => {
    return new PhoneClient(host, config, [home, ...nodes.filter((name) => name !== home)]);
  });
}
