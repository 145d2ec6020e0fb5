import { CLOCK_START_MICROS } from '../../simulation/clock.ts';
import type { Host } from '../../simulation/host.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { PlannedClient, PlannedServer, Topology } from '../../simulation/topology.ts';
import { isDiskDamage } from '../../nemesis/faults/catalogue.ts';
import { addClients, type Phases, phasesOf } from '../../workloads/client-program.ts';
import type { Random } from '../../workloads/random.ts';
import { TimeMaster } from '../parts/true-time.ts';
import type { System, SystemPlan } from '../system.ts';
import { SPANNER_CLAIM } from './claim.ts';
import { SpannerClient } from './client.ts';
import { contains, type Handover, type KeyRange } from './tablet.ts';
import { mechanismsOf, SPANNER_VARIANTS } from './variants.ts';
import { Spanserver } from './spanserver.ts';

import { ACCOUNTS, drawSpannerOperations, MOVING_REPLICAS } from './workload.ts';

const PHASES: Phases = phasesOf({
  loadAfterHealMicros: 1_500_000,
  recoveryMicros: SPANNER_CLAIM.recoveryMicros,
  finalOperationsMicros: 40_000_000,
});
const CLIENTS = 6;
const MASTERS = 3;
const SPARE_SERVER_PERCENT = 25;
const WIDE_READS_PERCENT = 30;
const GROUPS = [
  { group: 'g1', origin: openTablet({ low: '', high: 'm' }) },
  { group: 'g2', origin: openTablet({ low: 'm', high: '' }) },
];

/** Spanner: globally consistent transactions over Paxos groups and TrueTime. */
export const SPANNER: System = {
  name: 'spanner',
  title: 'transactions in real-time order, by clocks with a known error',
  claim: SPANNER_CLAIM,
  variants: SPANNER_VARIANTS,
  conditions: [
    {
      name: 'clock uncertainty',
      without: 'every server knows the true time exactly',
      settings: { exactTime: true },
    },
  ],
  phases: PHASES,
  faultTargets(kind, topology) {
    const isMaster = kind === 'clock-offset' || kind === 'leap-second' || kind === 'slow-dependency';
    const isServer = kind.startsWith('clock-') || isDiskDamage(kind);
    return topology.servers
      .filter(({ votes }) => (isMaster ? !votes : isServer ? votes : true))
      .map(({ name }) => name);
  },
  drawTopology,
  drawSettings: (random) => ({ skewedKeys: random.percent(50), wideReads: random.percent(WIDE_READS_PERCENT) }),
  drawOperations: drawSpannerOperations,
  build: buildSpanner,
};

/** The initial tablet of a new cluster: bank accounts have their opening balance, all other keys are empty. */
function openTablet(range: KeyRange): Handover {
  const accounts = ACCOUNTS.filter((account) => contains(range, account));
  return {
    range,
    versions: accounts.map((key) => [key, [{ timestamp: 0, value: 100 }]]),
    floor: 0,
    changes: [],
    outcomes: [],
  };
}

/**
 * Three to five zones with one server each, and time masters in the first zones. Mostly in a single region, where a
 * commit takes less time than the clock uncertainty; otherwise spread over three.
 */
function drawTopology(random: Random): Topology {
  const replicas = random.pick([3, 3, 5]);
  const zones = random.stream('spare').percent(SPARE_SERVER_PERCENT) ? MOVING_REPLICAS + 1 : replicas;
  const regions = random.percent(65) ? 1 : 3;
  const place = (zone: number): Omit<PlannedServer, 'name' | 'votes'> => ({
    rack: `zone-${zone}-rack`,
    zone: `zone-${zone}`,
    region: `region-${Math.floor((zone * regions) / zones) + 1}`,
  });
  const servers = Array.from({ length: zones }, (_, zone): PlannedServer => ({
    name: `n${zone + 1}`,
    votes: true,
    ...place(zone),
  }));
  const masters = Array.from({ length: MASTERS }, (_, zone): PlannedServer => ({
    name: `time-${zone + 1}`,
    votes: false,
    ...place(zone),
  }));
  const clients = Array.from({ length: CLIENTS }, (_, nth): PlannedClient => {
    const zone = nth % zones;
    return { name: `c${nth + 1}`, home: `n${zone + 1}`, ...place(zone) };
  });
  return { servers: [...servers, ...masters], clients: [...clients, { name: 'admin', home: 'n1', ...place(0) }] };
}

function buildSpanner(simulation: Simulation, plan: SystemPlan): void {
  const { topology, variant, settings } = plan;
  const mechanisms = mechanismsOf(variant);
  const members = topology.servers.filter(({ votes }) => votes).map(({ name }) => name);
  const masters = topology.servers.filter(({ votes }) => !votes).map(({ name }) => name);
  const voters = plan.operations.some(({ f }) => f === 'move') ? members.slice(0, MOVING_REPLICAS) : undefined;
  const groups = GROUPS.map((group) => ({ ...group, voters }));
  const exactTime = settings['exactTime'] === true ? () => CLOCK_START_MICROS + simulation.kernel.nowMicros : undefined;
  for (const server of topology.servers) {
    const factory = server.votes
      ? (host: Host) => new Spanserver(host, { members, masters, groups, mechanisms, exactTime })
      : (host: Host) => new TimeMaster(host);
    const node = simulation.addNode(server.name, server, 'server', factory);
    if (!server.votes) node.clock.leapSecond = mechanisms.leapSecond;
    else node.clock.shift(1_000_000 * (members.indexOf(server.name) + 1));
  }
  addClients(simulation, plan, PHASES, (host, { home }) => new SpannerClient(host, members, home));
}
