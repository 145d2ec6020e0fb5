import { drawRingTopology } from 'capcheck/unstable/parts';
import {
  type DrawnOperation,
  type GeneratedOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedOperation,
  type Random,
  type SystemWorkload,
  type Topology,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';

/** The first node of each zone holds a replica of the trip store. */
export function drawTopology(random: Random): Topology {
  return drawRingTopology(random, 3);
}

export const PHASES: Phases = phasesOf({
  faultsMicros: 15_000_000,
  loadAfterHealMicros: 2_000_000,
  recoveryMicros: CLAIM.recoveryMicros,
});

export const CELLS: readonly string[] = ['airport', 'harbour', 'station', 'stadium'];

/** Redirects an operation to the first cell, so that all drivers and riders are in one place. */
export function inOnePlace(operation: PlannedOperation): PlannedOperation {
  const { value } = operation;
  const isAnywhere = typeof value === 'object' && value !== null && 'cell' in value;
  return isAnywhere ? { ...operation, value: { ...value, cell: CELLS[0] } } : operation;
}

/**
 * The number of drivers, kept low so that riders compete for them. Each client plays the phones of some of the drivers.
 */
const DRIVERS = 8;

/** Generates location reports and trips, most of which are later ended. In the final phase, every trip is looked up. */
export const WORKLOAD: SystemWorkload = {
  name: 'dispatch',
  ...VOCABULARY,
  guarantees: CLAIM.guarantees,
  generator(random, { topology: { clients }, paceMicros, count }) {
    const inProgress = clients.map((): string[] => []);
    const trips: string[] = [];
    const next = (id: number, i: number): GeneratedOperation => {
      const own = inProgress[i]!;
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
      return [f, value, { thinkMicros: random.between(0, 2 * paceMicros) }];
    };
    const share = (client: number): string[] => trips.filter((_, i) => i % clients.length === client);
    return { next, final: (client) => finalOperations(client, share(client), count) };
  },
};

/** Generates a request for an earlier trip, possibly with a different cell, or for a trip that was never requested. */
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
function finalOperations(client: number, trips: readonly string[], count: number): readonly GeneratedOperation[] {
  const driver = `d${client + 1}`;
  const here = CELLS[client % CELLS.length];
  const elsewhere = CELLS.filter((cell) => cell !== here);
  return [
    ...CELLS.map((cell): DrawnOperation => ['nearby', { cell }]),
    ['locate', { driver, cell: here }],
    ...elsewhere.map((cell): DrawnOperation => ['resend-location', { driver, cell, number: count }]),
    ...['trip', 'end-trip'].flatMap((f) => trips.map((trip): DrawnOperation => [f, { trip }])),
    ['nearby', { cell: here }, { thinkMicros: 1_000_000 }],
    ['nearby', { cell: CELLS[(client + 1) % CELLS.length] }, { thinkMicros: 2_000_000 }],
    ['locate', { driver, cell: here }],
    ['dispatch', { trip: `last-${client + 1}`, cell: here }],
  ];
}
