import { NEW_YEARS_EVE_2016 } from 'capcheck/parts';
import { addClients, type DefinedSystem, defineSystem, type Simulation, type SystemPlan } from 'capcheck/simulation';
import { CLAIM } from './claim.ts';
import { PhoneClient } from './client.ts';
import { GeoServer } from './server.ts';
import { drawOperations, drawTopology, PHASES } from './workload.ts';
import { MALFORMED_MAP_2019 } from './incidents/malformed-map-2019.ts';
import { CORRECT, type Mechanisms, VARIANTS } from './variants.ts';

/** Driver locations: a store that accepts reports at any server, and indexes on hexagonal cells that follow it. */
export const GEO: DefinedSystem<Mechanisms> = defineSystem({
  name: 'geo',
  title: 'driver locations in an index of map cells that split and merge',
  claim: CLAIM,
  mechanisms: CORRECT,
  variants: VARIANTS,
  incidents: [NEW_YEARS_EVE_2016, MALFORMED_MAP_2019],
  phases: PHASES,
  drawTopology,
  drawSettings: () => ({ malformedPercent: 40 }),
  drawOperations: (random, topology, settings, count) =>
    drawOperations(random, topology, Number(settings['malformedPercent']), count),
  build,
});

function build(simulation: Simulation, plan: SystemPlan, mechanisms: Mechanisms): void {
  const { servers } = plan.topology;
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
