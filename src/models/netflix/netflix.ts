import { CLAIM } from './claim.ts';
import { Device } from './client.ts';
import { LONGEST_SLEEP_MICROS, readConfig } from './config.ts';
import { Gateway } from './gateway.ts';
import { ProfileServer } from './profile-server.ts';
import { type Instances, UserReplica } from './users.ts';
import { mechanismsOf, NETFLIX_VARIANTS } from './variants.ts';
import { drawOperations, drawTopology, hasOnlyUsers, hasRushes, PHASES } from './workload.ts';
import type { Settings, System, SystemPlan } from '../system.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { PlannedServer } from '../../simulation/topology.ts';
import { addClients } from '../../workloads/client-program.ts';
import type { Random } from '../../workloads/random.ts';

/** Streaming after Netflix's design: playback needs only a gateway, and everything else may fail. */
export const NETFLIX: System = {
  name: 'netflix',
  title: 'streaming that degrades instead of failing; views count once',
  claim: CLAIM,
  variants: NETFLIX_VARIANTS,
  phases: PHASES,
  faultTargets(kind, { servers }) {
    return servers.filter(({ votes }) => !votes || kind !== 'slow-dependency').map(({ name }) => name);
  },
  /** Draws one zone with a gateway of each region, and adds the replica that completes its quorum. */
  drawCore(random, { servers }) {
    const regions = [...new Set(servers.map(({ region }) => region))];
    const zones = regions.map(
      (region) => random.pick(servers.filter((server) => server.votes && server.region === region)).zone,
    );
    return servers.filter((server) => zones.includes(server.zone) || hasOnlyUsers(server)).map(({ name }) => name);
  },
  drawTopology: () => drawTopology(),
  drawSettings,
  drawOperations: (random, topology, settings, count) => drawOperations(random, topology, readConfig(settings), count),
  build: buildNetflix,
};

/** A breaker's races need a sleep that is shorter than a call, but only rushes reach them. Other runs show what it sheds. */
function drawSettings(random: Random): Settings {
  const load = { workMicros: random.pick([1_000, 130_000]), callsAtOnce: random.pick([2, 10, 10]) };
  const sleeps = hasRushes(load) ? [2_000, 2_000, LONGEST_SLEEP_MICROS] : [300_000, LONGEST_SLEEP_MICROS];
  return {
    ...load,
    leastCalls: random.pick([3, 6]),
    sleepMicros: random.pick(sleeps),
    mostAttempts: random.pick([2, 4]),
  };
}

function buildNetflix(simulation: Simulation, plan: SystemPlan): void {
  const { servers } = plan.topology;
  const mechanisms = mechanismsOf(plan.variant);
  const config = readConfig(plan.settings);
  const gateways = servers.filter(({ votes }) => votes);
  const userReplicas = servers.filter(({ votes }) => !votes);
  const profileServers = userReplicas.filter((server) => !hasOnlyUsers(server));
  const namesOf = (chosen: typeof servers): readonly string[] => chosen.map(({ name }) => name);
  for (const { name, votes, ...place } of servers)
    simulation.addNode(name, place, 'server', (host) => {
      const isNear = ({ region }: PlannedServer): boolean => region === place.region;
      const instances = (all: typeof servers): Instances => ({ all: namesOf(all), near: namesOf(all.filter(isNear)) });
      if (hasOnlyUsers({ name })) return new UserReplica(host);
      if (!votes) return new ProfileServer(host, namesOf(gateways.filter(isNear)), mechanisms);
      return new Gateway(host, instances(profileServers), instances(userReplicas), config, mechanisms);
    });
  addClients(simulation, plan, PHASES, (host, { home, region }) => {
    const others = gateways.filter(({ name }) => name !== home);
    const near = others.filter((gateway) => gateway.region === region);
    const far = others.filter((gateway) => gateway.region !== region && mechanisms.canLeaveRegion);
    return new Device(host, [home, ...namesOf([...near, ...far])]);
  });
}
