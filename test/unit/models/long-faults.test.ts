import { expect, test } from 'vitest';
import { serverRow } from '../../../src/simulation/topology.ts';
import { simulate } from '../../helpers/bundled.ts';
import { customPlan, during, SECOND, violationsOf } from '../../helpers/models/custom-plan.ts';

const SEARCH = { at: [37.77, -122.43], cell: 'any', radiusMeters: 500 };
const TIMELINE = { user: 'c1', device: 1 };

function serversOf(system: string): readonly string[] {
  return customPlan(system, {}).topology.servers.map(({ name }) => name);
}

test.each([
  ['dynamo', 'get', ['x', null]],
  ['dynamodb', 'get', ['x', null]],
  ['evcache', 'get', ['x', null]],
  ['geo', 'bookings', null],
  ['netflix', 'browse', { profile: 'ada' }],
  ['ringpop', 'nearby', { cell: 'airport' }],
  ['twitter', 'timeline', TIMELINE],
])('a client of %s is served by the only running server, which loses messages', (system, f, value) => {
  const { servers, clients } = customPlan(system, {}).topology;
  const survivor = servers.findLast(({ name, votes }) => votes && name !== clients[0]!.home)!.name;
  const plan = customPlan(system, {
    operations: Array.from({ length: 200 }, () => ({ f, value })),
    faults: [
      { kind: 'crash', ...during(0, 180), targets: serversOf(system).filter((name) => name !== survivor) },
      { kind: 'loss', ...during(0, 180), targets: [survivor], perMillion: 400_000, micros: 0 },
    ],
  });
  expect(violationsOf(plan)).toEqual([]);
});

test.each([
  ['geo', 'publish-map', { version: 1, streets: [] }],
  ['twitter', 'timeline', TIMELINE],
])('a server of %s does not work through all the retries of a long pause', (system, f, value) => {
  const plan = customPlan(system, {
    servers: (usual) => usual.slice(0, 1),
    clients: 30,
    operations: Array.from({ length: 300 }, (_, i) => ({ f, value, client: `c${(i % 30) + 1}` })),
    faults: [{ kind: 'pause', ...during(0, 60), targets: serversOf(system).slice(0, 1) }],
  });
  expect(violationsOf(plan)).toEqual([]);
});

test('geo answers a search while a stalled disk holds back a new map', () => {
  const plan = customPlan('geo', {
    operations: [
      { f: 'publish-map', value: { version: 1, streets: [] }, thinkMicros: SECOND },
      { f: 'nearby', value: SEARCH },
    ],
    faults: [{ kind: 'stalled-disk', ...during(0, 30), targets: serversOf('geo') }],
  });
  expect(simulate(plan).history.of('nearby')[0]?.outcome).toBe('ok');
  expect(violationsOf(plan)).toEqual([]);
});

test('a Kafka follower that has missed a thousand records catches up in the recovery time, despite small fetches', () => {
  const sends = Array.from({ length: 1_000 }, (_, i) => ['send', 'orders-0', i]);
  const plan = customPlan('kafka', {
    servers: () => serverRow('n', 3, { isSpread: true }),
    settings: { fetchRecords: 4, retainedRecords: 10_000 },
    operations: [{ f: 'send', value: sends, thinkMicros: 6 * SECOND }],
    faults: [{ kind: 'crash', ...during(2, 20), targets: ['n3'] }],
  });
  expect(violationsOf(plan)).toEqual([]);
});

test('brief outages at each renewal do not end the lease of a Twitter server', () => {
  const others = serversOf('twitter').slice(1);
  const plan = customPlan('twitter', {
    settings: { leaseMicros: 40 * SECOND },
    operations: [{ f: 'tweet', value: { ...TIMELINE, tag: 't1' }, thinkMicros: 41 * SECOND }],
    faults: [during(9, 12), during(19, 21), during(29, 31), during(39, 55)].map((interval) => ({
      kind: 'pause',
      ...interval,
      targets: others,
    })),
  });
  expect(simulate(plan).history.of('tweet')[0]?.outcome).toBe('ok');
});

test('Twitter serves a timeline whose rebuild would take longer than an app waits', () => {
  const follows = Array.from({ length: 100 }, (_, i) => ({ f: 'follow', value: { ...TIMELINE, author: `a${i}` } }));
  const plan = customPlan('twitter', {
    servers: (usual) => usual.slice(0, 1),
    settings: { copyMicros: 150_000 },
    operations: [...follows, { f: 'timeline', value: TIMELINE, phase: 'final' }],
    faults: [{ kind: 'crash', ...during(5, 6), targets: ['s1'] }],
  });
  expect(violationsOf(plan)).toEqual([]);
});
