import { expect, test } from 'vitest';
import { workloads } from '../../../../src/api/index.ts';
import type { Plan } from '../../../../src/definition/plan.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import type { Scenario } from '../../../../src/nemesis/scenario.generated.ts';
import { type DrawOptions, drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { command } from '../../../../src/services/definition/nodes/command.ts';
import { contentOf, defineTest } from '../../../../src/services/definition/tests/define-test.ts';
import { asServiceTest, completeTest } from '../../../../src/services/definition/tests/load-test.ts';
import type { TestDefinition } from '../../../../src/services/definition/tests/test-definition.ts';
import { LIVE_KINDS } from '../../../../src/services/live/doctor.ts';
import { liveSystem } from '../../../../src/services/live/live-system.ts';
import { redis } from '../../../../src/services/stores/redis/redis.ts';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

const SHOP: TestDefinition = {
  nodes: { db: redis(), api: command(['api'], { count: 3 }) },
  workload: workloads.uniqueIds(),
  client: () => ({}),
};

/** Draws a plan as on a machine that can inject every live fault. */
function planWith(changes: Partial<TestDefinition>, options: Partial<DrawOptions> = {}): Plan {
  const origin = { file: 'shop.ts', exportName: 'default', overrides: {} };
  const system = liveSystem(asServiceTest(completeTest(contentOf({ definition: { ...SHOP, ...changes } }), origin)));
  const runner = system.runner;
  const supports: typeof runner.supports = (kind) => LIVE_KINDS.some((one) => one === kind) || runner.supports(kind);
  return drawPlan({ ...system, runner: { ...runner, supports } }, { seed: 1, preset: 'default', ...options });
}

const aimOf = (fault: Fault): unknown => (fault.kind === 'partition' ? fault.grudge : fault.targets);

function scripted(fault: string, servers: readonly string[]): readonly Fault[] {
  const steps = [{ at: '1s', for: '40s', fault, target: { servers } }];
  const scenario = { format: 'capcheck-scenario/1', name: 's', description: '', steps } as unknown as Scenario;
  const { faults, durationMicros } = planWith({}, { scenario });
  expect(durationMicros).toBeGreaterThan(41_000_000);
  return faults;
}

test.for(SEEDS)('seed %i has every kind before any repeats, one at a time, within the default duration', (seed) => {
  const { faults, durationMicros: end } = planWith({ faults: LIVE_KINDS }, { seed });
  expect(
    faults
      .slice(0, LIVE_KINDS.length)
      .map(({ kind }) => kind)
      .sort(),
  ).toEqual(LIVE_KINDS.toSorted());
  for (const [i, { atMicros, durationMicros }] of faults.entries())
    expect(atMicros + durationMicros).toBeLessThan(faults[i + 1]?.atMicros ?? end!);
});

test.for(SEEDS)('seed %i hits every target before any twice, and spares stores', (seed) => {
  const { faults } = planWith({ faults: ['crash'] }, { seed });
  expect(faults.slice(0, 3).flatMap(aimOf).map(String).sort()).toEqual(['api1', 'api2', 'api3']);
  expect(faults.flatMap(aimOf)).not.toContain('db');
});

test('a long run has only one fail-over', () => {
  const { faults } = planWith({ faults: ['fail-over', 'pause'], timeLimitMillis: 100_000 });
  expect(faults.filter(({ kind }) => kind === 'fail-over')).toHaveLength(1);
});

test('the first fault of each kind hits the leader, if the test can find it', () => {
  const nodes = { n: command(['n'], { count: 3, leader: () => 'n1' }) };
  const { faults } = planWith({ nodes, faults: ['partition', 'pause'] });
  expect(faults.find(({ kind }) => kind === 'partition')).toMatchObject({ shape: 'primaries' });
  expect(faults.find(({ kind }) => kind === 'pause')).toMatchObject({ targets: 'primaries' });
});

test('network faults hit only the given links', () => {
  const live = { links: [['clients', 'db']] } as const;
  const { faults } = planWith({ live, faults: ['partition', 'lost-reply'] });
  const aims = new Set(faults.map((fault) => JSON.stringify(aimOf(fault))));
  expect(aims).toEqual(new Set(['["db"]', '{"db":["clients"],"clients":["db"]}']));
});

test('a scenario may name roles and the clients', () => {
  expect(scripted('pause', ['api']).map(aimOf)).toEqual([['api1', 'api2', 'api3']]);
  expect(scripted('partition', ['clients', 'api2']).map(aimOf)).toEqual([{ clients: ['api2'], api2: ['clients'] }]);
  expect(scripted('partition', ['clients']).map(aimOf)).toMatchObject([{ clients: ['db', 'api1', 'api2', 'api3'] }]);
  expect(() => scripted('pause', ['web'])).toThrow('unknown server "web"');
  expect(() => scripted('lying-fsync', ['db'])).toThrow(/lying-fsync.*available only in the simulation/);
});

test.for([
  [{ live: { links: [['clients', 'web']] } }, 'unknown role "web"'],
  [{ live: { faultMillis: 0 } }, '"live.faultMillis" of defineTest() must be a positive integer'],
  [{ live: { pace: 1 } }, 'unknown option of defineTest() "live.pace"'],
  [{ expect: 'fails' }, 'unknown expect of defineTest() "fails"'],
] as const)('%j is rejected', ([options, message]) => {
  expect(() => defineTest({ ...SHOP, ...options } as TestDefinition)).toThrow(message);
});

test('a command() is checked', () => {
  expect(() => command('python3 server.py' as never)).toThrow('as a list');
  expect(() => command(['a'], { count: 0 })).toThrow('"count" of command() must be a positive integer');
  expect(() => command(['a'], { disk: 1 } as never)).toThrow('unknown option of command() "disk"');
});

test.for([
  [{}, 2],
  [{ damagedHosts: 1 }, 1],
  [{ damagedHosts: 3 }, 3],
] as const)('with the limits %j, file damage hits up to %i of five hosts', ([faultLimits, count]) => {
  const nodes = { n: command(['n'], { count: 5, leader: () => 'n1' }) };
  const counts = Array.from({ length: 20 }, (_, seed) => {
    const { faults } = planWith({ nodes, faultLimits, faults: ['bit-rot', 'truncated-file', 'crash'] }, { seed });
    const targets = new Set(faults.filter(({ kind }) => kind !== 'crash').flatMap(aimOf));
    expect(targets).not.toContain('primaries');
    return targets.size;
  });
  expect(Math.max(...counts)).toBe(count);
});

test('a fault that this machine lacks keeps a run from passing, unless the settings rule it out anyway', () => {
  const runnerWith = (live: TestDefinition['live']) => {
    const origin = { file: 'shop.ts', exportName: 'default', overrides: {} };
    return liveSystem(asServiceTest(completeTest(contentOf({ definition: { ...SHOP, live } }), origin))).runner;
  };
  const [usual, proxied] = [runnerWith({}), runnerWith({ proxies: true })];
  for (const kind of ['power-loss', 'delay', 'crash'] as const)
    expect(usual.lacks!(kind), kind).toBe(usual.supports(kind) !== true);
  expect(usual.lacks!('broken-reply')).toBe(false);
  expect([proxied.supports('power-loss'), proxied.lacks!('power-loss')]).toEqual(['requires namespaces', false]);
});
