import { CLAIM } from './claim.ts';
import { UserClient } from './client.ts';
import { LEASE_MICROS, readConfig } from './config.ts';
import { TwitterServer } from './server.ts';
import { mechanismsOf, TWITTER_VARIANTS } from './variants.ts';
import { drawOperations, drawTopology, PHASES } from './workload.ts';
import type { System } from '../system.ts';
import type { Host } from '../../simulation/host.ts';
import { addClients } from '../../workloads/client-program.ts';

/** Home timelines with fan-out on write and, for celebrities, on read, after Twitter's design of 2013. */
export const TWITTER: System = {
  name: 'twitter',
  title: 'home timelines: copied to followers, or merged when read',
  claim: CLAIM,
  variants: TWITTER_VARIANTS,
  phases: PHASES,
  drawTopology,
  drawSettings: (random) => ({
    timelineLength: random.pick([12, 800]),
    celebrityFollowers: random.pick([2, 4]),
    copyMicros: random.pick([10_000, 30_000]),
    leaseMicros: LEASE_MICROS,
  }),
  drawOperations: (random, topology, _settings, count) => drawOperations(random, topology, count),
  build(simulation, plan) {
    const mechanisms = mechanismsOf(plan.variant);
    const config = readConfig(plan.settings);
    const names = plan.topology.servers.map(({ name }) => name);
    for (const { name, ...place } of plan.topology.servers) {
      const makeServer = (host: Host): TwitterServer => new TwitterServer(host, names, config, mechanisms);
      simulation.addNode(name, place, 'server', makeServer).clock.leapSecond = 'step';
    }
    addClients(simulation, plan, PHASES, (host, { home }) => {
      const homeFirst = [home, ...names.filter((name) => name !== home)];
      return new UserClient(host, homeFirst, config.timelineLength, mechanisms);
    });
  },
};
