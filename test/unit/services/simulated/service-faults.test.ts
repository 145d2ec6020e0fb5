import { describe, expect, test } from 'vitest';
import { command, etcd, mariadb, node, postgres, redis, workloads } from '../../../../src/api/index.ts';
import { whyUnsupported } from '../../../../src/definition/systems/look-up.ts';
import type { System } from '../../../../src/definition/systems/system.ts';
import type { Fault, FaultKind } from '../../../../src/nemesis/faults/catalogue.ts';
import type { Step } from '../../../../src/nemesis/scenario.generated.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import type { TestDefinition } from '../../../../src/services/definition/tests/test-definition.ts';
import { serviceTest, unstartedSystem } from '../../../helpers/service-test.ts';

const systemOf = (nodes: TestDefinition['nodes'], options: Partial<TestDefinition> = {}): System =>
  unstartedSystem(serviceTest({ nodes, workload: workloads.set(), client: () => ({}), ...options }));
const plansOf = (system: System, preset: string) =>
  Array.from({ length: 40 }, (_, seed) => drawPlan(system, { seed, preset, operations: 60 }));
const faultsOf = (system: System, preset: string) => plansOf(system, preset).flatMap(({ faults }) => faults);
const aimOf = (fault: Fault) => (fault.kind === 'partition' ? fault.shape : fault.targets);
const follow = (system: System, step: Pick<Step, 'fault' | 'target'>) =>
  drawPlan(system, {
    seed: 1,
    scenario: {
      format: 'capcheck-scenario/1',
      name: 'one',
      description: '',
      steps: [{ at: '1s', for: '1s', ...step }],
    },
  });

describe('a cluster', () => {
  const cluster = systemOf({ n: etcd() }, { faultMillis: 9_000, faultLimits: { overlap: false } });

  test('has at least two whole faults in a run, one at a time on request', () => {
    for (const { faults, durationMicros: healMicros } of plansOf(cluster, 'partition+pause+crash')) {
      expect(faults.length).toBeGreaterThanOrEqual(2);
      for (const [i, { atMicros, durationMicros }] of faults.entries()) {
        expect(durationMicros).toBe(9_000_000);
        expect(atMicros + durationMicros).toBeLessThan(faults[i + 1]?.atMicros ?? healMicros!);
      }
    }
  });

  test('has most faults at its leader, but not all', () => {
    const aims = faultsOf(cluster, 'partition+pause+crash').map(aimOf);
    const share = aims.filter((aim) => aim === 'primaries').length / aims.length;
    expect(share).toBeGreaterThan(0.5);
    expect(share).toBeLessThan(1);
  });

  test('that is not among the targets is crashed only by a scenario', () => {
    const system = systemOf({ db: etcd(), api: node('./api.js') });
    const crashes = faultsOf(system, 'everything').filter(({ kind }) => ['crash', 'pause'].includes(kind));
    expect(new Set(crashes.flatMap(aimOf))).toEqual(new Set(['api']));
    expect(follow(system, { fault: 'crash', target: 'primaries' }).faults.map(aimOf)).toEqual(['primaries']);
  });

  test('fails over only with a hook that promotes', () => {
    expect(whyUnsupported(cluster, 'fail-over')).toContain('"promote"');
    const system = systemOf({ api: node('./api.js'), db: postgres({ count: 2 }) });
    for (const { faults } of plansOf(system, 'fail-over')) expect(faults.map(aimOf)).toEqual(['primaries']);
    expect(() => follow(system, { fault: 'fail-over', target: { servers: ['api'] } })).toThrow('into api');
  });
});

test('with faultMillis, a single server is partitioned from its clients', () => {
  const [fault] = faultsOf(systemOf({ db: mariadb() }, { faultMillis: 1_000 }), 'partition');
  expect(fault).toMatchObject({ grudge: { db: ['clients'], clients: ['db'] } });
});

test('snapshot-rollback never hits a command', () => {
  const fault = 'snapshot-rollback';
  const api = command(['server']);
  expect(whyUnsupported(systemOf({ api }), fault)).toContain('do not support disk snapshots');
  const mixed = systemOf({ api, worker: node('./worker.js') });
  expect(new Set(faultsOf(mixed, `${fault}+${fault}`).flatMap(aimOf))).toEqual(new Set(['worker']));
  expect(() => follow(mixed, { fault, target: { servers: ['api'] } })).toThrow(`cannot inject ${fault} into api`);
});

test.each<FaultKind>(['terminated-session', 'read-only'])('%s hits only stores with a simulated form', (fault) => {
  const db = postgres({ count: 2 });
  expect(whyUnsupported(systemOf({ db }), fault)).toContain('without settings');
  expect(new Set(faultsOf(systemOf({ db, cache: redis() }), fault).flatMap(aimOf))).toEqual(new Set(['cache']));
});

test('a cold start of a command is refused', () => {
  expect(() => plansOf(systemOf({ api: command(['server']) }), 'startup')).toThrow('api runs as a command');
});
