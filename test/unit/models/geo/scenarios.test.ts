import { latLngToCell } from 'h3-js';
import { expect, test } from 'vitest';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { CELL_RESOLUTION } from '../../../../src/models/geo/cell-index.ts';
import { GEO } from '../../../../src/models/geo/geo.ts';
import { drawTopology } from '../../../../src/models/geo/workload.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import type { PlannedOperation } from '../../../../src/workloads/planned-operation.ts';

const SECOND = 1_000_000;
const WEST = ['west-1', 'west-2', 'west-3'];
const EAST = ['east-1', 'east-2', 'east-3'];
const HERE = { at: [37.78, -122.42], cell: latLngToCell(37.78, -122.42, CELL_RESOLUTION), radiusMeters: 500 };

type Step = readonly [client: string, thinkMicros: number, f: string, value: unknown];

function start(...steps: readonly Step[]): Simulation {
  const simulation = new Simulation(3);
  const operations = steps.map(([client, thinkMicros, f, value], id): PlannedOperation => {
    return { id, client, phase: 'chaos', thinkMicros, f, value };
  });
  GEO.build(simulation, { variant: null, topology: drawTopology(), settings: {}, operations });
  simulation.start();
  return simulation;
}

function locate(driver: string, version: number, latitude: number, longitude = -122.42): Step {
  const cell = latLngToCell(latitude, longitude, CELL_RESOLUTION);
  return ['c1', 20_000, 'locate', { driver, version, at: [latitude, longitude], cell }];
}

const completions = (simulation: Simulation): readonly Operation[] =>
  simulation.recorder.operations.filter(({ type, process }) => type !== 'invoke' && process === 0);

test('a latitude that is none is refused, although H3 has a cell for it', () => {
  expect(latLngToCell(91, 0, CELL_RESOLUTION)).toMatch(/^89/);
  const simulation = start(locate('d1', 1, 91, 0));
  simulation.kernel.runUntil(SECOND);
  expect(completions(simulation)).toMatchObject([{ type: 'fail', error: 'invalid coordinates' }]);
  simulation.report();
  expect(simulation.recorder.operations.at(-1)?.value).toEqual({ stored: {}, indexed: {} });
});

test('drivers are found while a hot district is split, and after it was merged', () => {
  const drivers = ['d1', 'd2', 'd3', 'd4', 'd5', 'd6'];
  const arrive = drivers.map((driver, i) => locate(driver, 1 + i, 37.78));
  const looks = Array.from({ length: 12 }, (): Step => ['c1', 15_000, 'nearby', HERE]);
  const leave = drivers.slice(2).map((driver, i) => locate(driver, 10 + i, 37.6));
  const simulation = start(...arrive, ...looks, ...leave, ['c1', SECOND, 'nearby', HERE]);
  simulation.kernel.runUntil(5 * SECOND);
  const found = completions(simulation).filter(({ f }) => f === 'nearby');
  const namesOf = ({ value }: Operation): readonly string[] =>
    (value as { drivers: [string, number][] }).drivers.map(([driver]) => driver).sort();
  expect(found.map(namesOf)).toEqual([...looks.map(() => drivers), ['d1', 'd2']]);
  const counts = simulation.kernel.coverage.counts();
  expect(counts['geo: a district was split']).toBeGreaterThan(0);
  expect(counts['geo: a district was merged']).toBeGreaterThan(0);
});

test('a region that is cut off books trips inside it, and refuses others until the links are back', () => {
  const ride = { trip: 't1', from: 'west', to: 'west' };
  const travel = { trip: 't2', from: 'west', to: 'east' };
  const simulation = start(
    ['c1', 5 * SECOND, 'ride', ride],
    ['c1', 10_000, 'travel', travel],
    ['c1', 6 * SECOND, 'travel', travel],
  );
  const { network } = simulation.kernel;
  const links = WEST.flatMap((west) => EAST.flatMap((east) => [[west, east] as const, [east, west] as const]));
  for (const [from, to] of links) network.beginCut(from, to);
  simulation.kernel.runUntil(9 * SECOND);
  for (const [from, to] of links) network.endCut(from, to);
  simulation.kernel.runUntil(15 * SECOND);
  expect(completions(simulation)).toMatchObject([
    { type: 'ok' },
    { type: 'fail', error: 'east is cut off' },
    { type: 'ok' },
  ]);
});

test('a server books a trip within its region without contacting another', () => {
  const simulation = start(['c1', 5 * SECOND, 'travel', { trip: 't1', from: 'east', to: 'west' }]);
  const servers = [...WEST, ...EAST];
  for (const from of servers) for (const to of servers) if (from !== to) simulation.kernel.network.beginCut(from, to);
  simulation.kernel.runUntil(9 * SECOND);
  expect(completions(simulation)).toMatchObject([{ type: 'ok' }]);
});

test('a booking that no server answers has an unknown outcome', () => {
  const simulation = start(['c1', SECOND, 'ride', { trip: 't1', from: 'west', to: 'west' }]);
  for (const server of [...WEST, ...EAST]) simulation.kernel.network.beginCut(server, 'c1');
  simulation.kernel.runUntil(10 * SECOND);
  expect(completions(simulation)).toMatchObject([{ type: 'info' }]);
});

test('an app keeps its old map when the newest is malformed, and adopts the next', () => {
  const ride = (trip: string): Step => ['c1', 20_000, 'ride', { trip, from: 'west', to: 'west' }];
  const publish = (version: number, streets: unknown): Step => ['c1', 20_000, 'publish-map', { version, streets }];
  const look: Step = ['c1', 20_000, 'nearby', HERE];
  const simulation = start(
    ...[publish(1, ['Main Street']), look, ride('t1')],
    ...[publish(2, null), look, ride('t2')],
    ...[publish(3, ['Main Street', 'Elm Street']), look, ride('t3')],
  );
  simulation.kernel.runUntil(2 * SECOND);
  const rides = completions(simulation).filter(({ f }) => f === 'ride');
  expect(rides).toMatchObject([
    { type: 'ok', map: 1 },
    { type: 'ok', map: 1 },
    { type: 'ok', map: 3 },
  ]);
});

test('a driver who signed off is not found, although an older report arrives later', () => {
  const home = ['c1', 20_000, 'locate', { driver: 'd1', version: 2, at: null, cell: null }] as const;
  const simulation = start(home, locate('d1', 1, 37.78), ['c1', SECOND, 'nearby', HERE]);
  simulation.kernel.runUntil(3 * SECOND);
  expect(completions(simulation).at(-1)).toMatchObject({ f: 'nearby', type: 'ok', value: { drivers: [] } });
});

test('after two malformed maps, an app requests none until its breaker has slept for two seconds', () => {
  const round = (version: number, streets: unknown, pause = 20_000): readonly Step[] => [
    ['c1', pause, 'publish-map', { version, streets }],
    ['c1', 20_000, 'nearby', HERE],
    ['c1', 20_000, 'ride', { trip: `t${version}`, from: 'west', to: 'west' }],
  ];
  const simulation = start(
    ...round(1, null),
    ...round(2, null),
    ...round(3, []),
    ...round(4, [], 2 * SECOND),
    ...round(5, []),
  );
  simulation.kernel.runUntil(5 * SECOND);
  expect(
    completions(simulation)
      .filter(({ f }) => f === 'ride')
      .map((ride) => ride['map']),
  ).toEqual([0, 0, 0, 4, 5]);
});

test('a crowd gets a cached response only while it is recent, and otherwise shares one search', () => {
  const behindCrowd = (pauseMicros: number): unknown => {
    const simulation = start(['c1', 20_000, 'nearby', HERE], locate('d1', 1, 37.78), [
      'c1',
      pauseMicros,
      'nearby',
      { ...HERE, crowd: 50 },
    ]);
    simulation.kernel.runUntil(5 * SECOND);
    return completions(simulation).at(-1)?.value;
  };
  expect(behindCrowd(SECOND / 2)).toMatchObject({ isStale: true, drivers: [] });
  // Fifty searches would take two seconds, and the app would have turned to another server.
  expect(behindCrowd(2 * SECOND)).toMatchObject({ isStale: false, drivers: [['d1', 1]], index: 'west-1/0' });
});
