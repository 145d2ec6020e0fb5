import { CLAIM } from './claim.ts';
import { PhoneClient } from './client.ts';
import { GeoServer } from './server.ts';
import { GEO_VARIANTS, mechanismsOf } from './variants.ts';
import { drawOperations, drawTopology, PHASES } from './workload.ts';
import type { System, SystemPlan } from '../system.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { addClients } from '../../workloads/client-program.ts';

/** Driver locations: a store that accepts reports at any server, and indexes on hexagonal cells that follow it. */
export const GEO: System = {
  name: 'geo',
  title: 'where drivers are: an index of map cells that split and merge',
  claim: CLAIM,
  variants: GEO_VARIANTS,
  phases: PHASES,
  drawTopology,
  drawSettings: () => ({ malformedPercent: 40 }),
  drawOperations: (random, topology, settings, count) =>
    drawOperations(random, topology, Number(settings['malformedPercent']), count),
  build,
};

function build(simulation: Simulation, plan: SystemPlan): void {
  const { servers } = plan.topology;
  const mechanisms = mechanismsOf(plan.variant);
  for (const { name, ...place } of servers) {
    const neighbours = servers.filter((other) => other.name !== name);
    simulation.addNode(name, place, 'server', (host) => new GeoServer(host, neighbours, mechanisms));
  }
  addClients(simulation, plan, PHASES, (host, { home, region }) => {
    const others = servers.filter(({ name }) => name !== home);
    const near = others.filter((server) => server.region === region);
    const far = others.filter((server) => server.region !== region);
    return new PhoneClient(host, [home, ...[...near, ...far].map(({ name }) => name)], mechanisms);
  });
}
