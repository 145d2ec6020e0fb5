import { expect, test } from 'vitest';
import { LIVE_KINDS, liveKindOf } from '../../../src/live/fault-kinds.ts';
import type { LiveTest } from '../../../src/live/live-test.ts';
import { planLive } from '../../../src/live/plan-live.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import type { Scenario } from '../../../src/nemesis/scenario.generated.ts';
import { completeTest } from '../../../src/service/harness/define-test.ts';
import { command, defineTest, redis, type TestDefinition, uniqueIds } from '../../../src/service/index.ts';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

function testWith(options: Partial<TestDefinition> = {}): LiveTest {
  const nodes = { db: redis(), api: command(['api'], { count: 3 }) };
  const definition: TestDefinition = { nodes, workload: uniqueIds(), client: () => ({}), ...options };
  return { ...completeTest(definition, 'shop.ts'), setting: 'default' };
}

const aimOf = (fault: Fault): unknown => (fault.kind === 'partition' ? fault.deaf : fault.targets);

function scripted(fault: string, servers: readonly string[]): readonly Fault[] {
  const steps = [{ at: '1s', for: '40s', fault, target: { servers } }];
  const scenario = { format: 'capcheck-scenario/1', name: 's', description: '', steps } as unknown as Scenario;
  const { faults, live } = planLive(testWith(), { seed: 1, scenario });
  expect(live.durationMicros).toBeGreaterThan(41_000_000);
  return faults;
}

test.for(SEEDS)('seed %i has every kind before any repeats, one at a time, within the default duration', (seed) => {
  const { faults, live } = planLive(testWith(), { seed, faults: LIVE_KINDS });
  expect(
    faults
      .slice(0, LIVE_KINDS.length)
      .map(({ kind }) => liveKindOf(kind)!)
      .sort(),
  ).toEqual(LIVE_KINDS.toSorted());
  for (const [i, { atMicros, durationMicros }] of faults.entries())
    expect(atMicros + durationMicros).toBeLessThan(faults[i + 1]?.atMicros ?? live.durationMicros);
});

test.for(SEEDS)('seed %i hits every target before any twice, and spares stores', (seed) => {
  const { faults } = planLive(testWith(), { seed, faults: ['crash'] });
  expect(faults.slice(0, 3).flatMap(aimOf).map(String).sort()).toEqual(['api1', 'api2', 'api3']);
  expect(faults.flatMap(aimOf)).not.toContain('db');
});

test('a long run has only one fail-over', () => {
  const { faults } = planLive(testWith(), { seed: 1, faults: ['fail-over', 'pause'], durationMillis: 100_000 });
  expect(faults.filter(({ kind }) => kind === 'custom-fail-over')).toHaveLength(1);
});

test('the first fault of each kind hits the leader, if the test can find it', () => {
  const nodes = { n: command(['n'], { count: 3, leader: () => 'n1' }) };
  const { faults } = planLive(testWith({ nodes }), { seed: 1, faults: ['partition', 'pause'] });
  expect(faults.find(({ kind }) => kind === 'partition')).toMatchObject({ shape: 'primaries' });
  expect(faults.find(({ kind }) => kind === 'pause')).toMatchObject({ targets: 'primaries' });
});

test('network faults hit only the given links', () => {
  const live = { links: [['clients', 'db']] } as const;
  const { faults } = planLive(testWith({ live }), { seed: 1, faults: ['partition', 'lost-reply'] });
  const aims = new Set(faults.map((fault) => JSON.stringify(aimOf(fault))));
  expect(aims).toEqual(new Set(['["db"]', '{"db":["clients"],"clients":["db"]}']));
});

test('a scenario may name roles and the clients', () => {
  expect(scripted('pause', ['api']).map(aimOf)).toEqual([['api1', 'api2', 'api3']]);
  expect(scripted('partition', ['clients', 'api2']).map(aimOf)).toEqual([{ clients: ['api2'], api2: ['clients'] }]);
  expect(scripted('partition', ['clients']).map(aimOf)).toMatchObject([{ clients: ['db', 'api1', 'api2', 'api3'] }]);
  expect(() => scripted('pause', ['web'])).toThrow('unknown server "web"');
  expect(() => scripted('bit-rot', ['db'])).toThrow('unknown live fault "bit-rot"');
});

test.for([
  [{ live: { links: [['clients', 'web']] } }, 'unknown role "web"'],
  [{ live: { faultMillis: 0 } }, '"live.faultMillis" must be an integer of at least 1'],
  [{ live: { pace: 1 } }, 'unknown live option "pace"'],
  [{ expect: 'fails' }, 'unknown expected verdict "fails"'],
] as const)('%j is rejected', ([options, message]) => {
  const { nodes, workload, client } = testWith();
  expect(() => defineTest({ nodes, workload, client, ...options } as TestDefinition)).toThrow(message);
});

test('a command() is checked, and cannot be simulated', async () => {
  expect(() => command('python3 server.py' as never)).toThrow('as a list');
  expect(() => command(['a'], { count: 0 })).toThrow('count must be a positive integer');
  expect(() => command(['a'], { disk: 1 } as never)).toThrow('unknown option of command() "disk"');
  await expect(command(['a']).prepare({ role: 'api', directory: '.' })).rejects.toThrow('"capcheck live"');
});
