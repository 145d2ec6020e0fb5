import {
  buildTopology,
  type DrawnOperation,
  type GeneratedOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedOperation,
  type PlannedServer,
  type Random,
  stagger,
  type SystemWorkload,
  type Topology,
  zipf,
} from 'capcheck/unstable/simulation';
import { CLAIM, OBJECTIVE } from './claim.ts';
import { VOCABULARY } from './operations.ts';
import { type Config, ENCODINGS, readConfig } from './servers/config.ts';

const REGIONS = ['east', 'west'] as const;
const ZONES = [1, 2] as const;
const DEVICES_PER_GATEWAY = 3;

/**
 * Two regions with two zones each. Each zone has a gateway, a profile server and three devices. Only gateways serve
 * devices. The records of users are on the profile servers, and on one more server in a third zone.
 */
export function drawTopology(): Topology {
  const zones = REGIONS.flatMap((region) => ZONES.map((i) => ({ region, zone: `${region}-${i}` })));
  const servers = zones.flatMap(({ region, zone }): PlannedServer[] => [
    { name: zone, rack: `${zone}-edge`, zone, region, quorum: region, votes: true },
    { name: `${zone}-profiles`, rack: `${zone}-inner`, zone, region, quorum: region, votes: false },
  ]);
  for (const region of REGIONS) {
    const zone = `${region}-3`;
    servers.push({ name: `${zone}-users`, rack: `${zone}-inner`, zone, region, quorum: region, votes: false });
  }
  const homes = servers.filter(({ votes }) => votes);
  return buildTopology(servers, { homes, clients: homes.length * DEVICES_PER_GATEWAY });
}

export function hasOnlyUsers({ name }: Pick<PlannedServer, 'name'>): boolean {
  return name.endsWith('-users');
}

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: OBJECTIVE.recoveryMicros + 2_000_000,
  recoveryMicros: CLAIM.recoveryMicros,
});

const PROFILES = ['ada', 'ben', 'eve'] as const;
const TITLES = Object.keys(ENCODINGS);

/** How many home pages a device loads in a burst, and the longest delay between two pages. */
const BURST_PAGES = 4;
const BURST_MICROS = 20_000;

/** The pause before each final playback, and the offset between the devices of a gateway. */
const PAUSE_MICROS = 1_200_000;
const TURN_MICROS = 200_000;

/** Whether gateways have the capacity for bursts. */
export function hasBursts({ callsAtOnce, workMicros }: Pick<Config, 'callsAtOnce' | 'workMicros'>): boolean {
  return callsAtOnce >= DEVICES_PER_GATEWAY && workMicros < BURST_MICROS;
}

/** Redirects an operation to the hot profile. */
export function onHotProfile(operation: PlannedOperation): PlannedOperation {
  const field = operation.f.endsWith('-user') ? 'user' : 'profile';
  return { ...operation, value: { ...(operation.value as object), [field]: PROFILES[0] } };
}

/**
 * Generates home page loads, playback, and user reads and updates. If the gateways have enough capacity, most of the
 * load arrives in bursts from all of a gateway's devices, because breaker races need overlapping calls.
 */
export const WORKLOAD: SystemWorkload = {
  name: 'viewers',
  ...VOCABULARY,
  guarantees: CLAIM.guarantees,
  generator(random, { topology: { clients }, settings, count }) {
    const paceMicros = Math.floor((PHASES.quietMicros * clients.length) / Math.max(1, count));
    const userWeight = random.pick([8, 8, 25]);
    const burstPages = hasBursts(readConfig(settings)) ? 0.7 * count : 0;
    const next = (id: number, client: number): GeneratedOperation => {
      const profile = random.pick(PROFILES);
      const turn = Math.floor(id / clients.length);
      if (id < burstPages)
        return [
          'browse',
          { profile },
          { thinkMicros: drawBurstDelay(random, clients[client]!.home, turn, paceMicros) },
        ];
      const operation = mix<DrawnOperation>(random, [
        [userWeight, () => ['set-user', { user: profile, version: id + 1 }]],
        [2 * userWeight, () => ['get-user', { user: profile }]],
        [50, () => ['browse', { profile }]],
        [50, () => ['play', { profile, title: zipf(random, TITLES), view: `v${id}` }]],
      ]);
      const thinkMicros = stagger(random, { burstPercent: 40, burstMicros: 2_000, spreadMicros: 3 * paceMicros });
      return [...operation, { thinkMicros }];
    };
    return { next, final: (client) => finalOperations(clients, client) };
  },
};

/**
 * Each device reads every profile's views, a home page and a user. After a pause, it plays a title twice (the first
 * play fills the caches) and reloads the page. A gateway's devices take turns, because a half-open breaker refuses
 * concurrent calls.
 */
function finalOperations(clients: Topology['clients'], i: number): readonly GeneratedOperation[] {
  const turn = clients.slice(0, i).filter(({ home }) => home === clients[i]!.home).length;
  const profile = PROFILES[turn % PROFILES.length];
  const title = TITLES[i % TITLES.length];
  return [
    ...PROFILES.map((name): GeneratedOperation => ['activity', { profile: name }]),
    ['browse', { profile }],
    ['get-user', { user: profile }],
    ['play', { profile, title, view: `final-${i + 1}-1` }, { thinkMicros: PAUSE_MICROS + turn * TURN_MICROS }],
    ['play', { profile, title, view: `final-${i + 1}-2` }, { thinkMicros: PAUSE_MICROS }],
    ['browse', { profile }],
  ];
}

/**
 * Returns the delay before a page load. A gateway's devices all pause for about the same time before a burst, so that
 * their bursts overlap.
 */
function drawBurstDelay(random: Random, gateway: string, turn: number, paceMicros: number): number {
  if (turn % BURST_PAGES > 0) return random.below(BURST_MICROS);
  const pause = random.stream(`${gateway} ${turn}`).between(paceMicros, (2 * BURST_PAGES - 1) * paceMicros);
  return pause + random.below(BURST_PAGES * BURST_MICROS);
}
