import {
  buildTopology,
  type DrawnOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedClient,
  type PlannedOperation,
  type PlannedServer,
  type Random,
  type Topology,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';

const ZONES = [
  { zone: 'east-1', region: 'east' },
  { zone: 'east-2', region: 'east' },
  { zone: 'west-1', region: 'west' },
] as const;

const NODES = 6;
const CLIENTS = 5;

/** Six nodes, two in each zone in separate racks. The first one of each zone holds a replica of the trip store. */
export function drawTopology(random: Random): Topology {
  const servers = Array.from({ length: NODES }, (_, i): PlannedServer => {
    const { zone, region } = ZONES[i % ZONES.length] ?? ZONES[0];
    const isFirst = i < ZONES.length;
    return { name: `n${i + 1}`, rack: `${zone}-${isFirst ? 'a' : 'b'}`, zone, region, votes: isFirst };
  });
  return buildTopology(servers, { homes: random.shuffle(servers).slice(0, CLIENTS) });
}

const SECOND_MICROS = 1_000_000;

export const PHASES: Phases = phasesOf({
  faultsMicros: 15 * SECOND_MICROS,
  loadAfterHealMicros: 2 * SECOND_MICROS,
  recoveryMicros: CLAIM.recoveryMicros,
});

export const CELLS: readonly string[] = ['airport', 'harbour', 'station', 'stadium'];

/** Redirects an operation to the first cell, so that all drivers and riders are in one place. */
export function inOnePlace(operation: PlannedOperation): PlannedOperation {
  const { value } = operation;
  const isAnywhere = typeof value === 'object' && value !== null && 'cell' in value;
  return isAnywhere ? { ...operation, value: { ...value, cell: CELLS[0] } } : operation;
}

/** Number of drivers. There are few, so that riders compete for them. Each client is the phone of some drivers. */
const DRIVERS = 8;

/** Draws location reports, and trips that begin and mostly end. At the end, every client looks up every trip. */
export function drawOperations(random: Random, { clients }: Topology, count: number): readonly PlannedOperation[] {
  const paceMicros = Math.floor((PHASES.healMicros * clients.length) / Math.max(1, count));
  const inProgress = new Map<string, string[]>();
  const trips: string[] = [];
  const chaos = Array.from({ length: count }, (_, id): PlannedOperation => {
    const i = id % clients.length;
    const client = clients[i]?.name ?? '';
    const own = inProgress.get(client) ?? [];
    inProgress.set(client, own);
    const locate = (): DrawnOperation => {
      const driver = i + clients.length * random.below(Math.ceil((DRIVERS - i) / clients.length));
      return ['locate', { driver: `d${driver + 1}`, cell: random.pick(CELLS) }];
    };
    const dispatch = (): DrawnOperation => {
      const trip = `t${id}`;
      trips.push(trip);
      own.push(trip);
      return ['dispatch', { trip, cell: random.pick(CELLS) }];
    };
    const [f, value] = mix<DrawnOperation>(random, [
      [40, locate],
      [25, dispatch],
      [20, () => (own.length < 2 ? locate() : ['end-trip', { trip: own.shift() }])],
      [6, () => drawRepeat(random, trips, id)],
      [10, () => ['nearby', { cell: random.pick(CELLS) }]],
      [5, () => (trips.length === 0 ? locate() : ['trip', { trip: random.pick(trips) }])],
    ]);
    return { id, client, phase: 'chaos', thinkMicros: random.between(0, 2 * paceMicros), f, value };
  });
  return [...chaos, ...drawFinal(clients, trips, count)];
}

/** Repeats a request for any earlier trip, perhaps with another cell, or names a trip that was never requested. */
function drawRepeat(random: Random, trips: readonly string[], id: number): DrawnOperation {
  const trip = trips.length === 0 || random.percent(15) ? `t${id}` : random.pick(trips);
  const isDispatch = trips.includes(trip) && random.percent(50);
  return isDispatch
    ? ['dispatch', { trip, cell: random.pick(CELLS) }]
    : [random.pick(['end-trip', 'end-trip', 'trip']), { trip }];
}

/**
 * Every client searches every cell, reports a driver, and resends outdated reports of that driver. All trips are looked
 * up, and then ended, by alternating clients. A moment later, the clients search again, and each requests a driver.
 */
function drawFinal(
  clients: readonly PlannedClient[],
  trips: readonly string[],
  count: number,
): readonly PlannedOperation[] {
  const searches = clients.flatMap(({ name }) => CELLS.map((cell) => ({ client: name, f: 'nearby', value: { cell } })));
  const reports = clients.flatMap(({ name: client }, i) => {
    const [driver, cell] = [`d${i + 1}`, CELLS[i % CELLS.length]];
    const outdated = CELLS.filter((other) => other !== cell).map((other) => ({ driver, cell: other, number: count }));
    return [
      { client, f: 'locate', value: { driver, cell } },
      ...outdated.map((value) => ({ client, f: 'resend-location', value })),
    ];
  });
  const ofTrips = ['trip', 'end-trip'].flatMap((f) =>
    trips.map((trip, i) => ({ client: clients[i % clients.length]?.name ?? '', f, value: { trip } })),
  );
  const rides = clients.flatMap(({ name: client }, i) => {
    const cell = CELLS[i % CELLS.length];
    return [
      { client, f: 'nearby', value: { cell }, thinkMicros: SECOND_MICROS },
      { client, f: 'nearby', value: { cell: CELLS[(i + 1) % CELLS.length] }, thinkMicros: 2 * SECOND_MICROS },
      { client, f: 'locate', value: { driver: `d${i + 1}`, cell } },
      { client, f: 'dispatch', value: { trip: `last-${i + 1}`, cell } },
    ];
  });
  return [...searches, ...reports, ...ofTrips, ...rides].map((operation, i): PlannedOperation => {
    return { id: count + i, phase: 'final', thinkMicros: 1_000, ...operation };
  });
}
