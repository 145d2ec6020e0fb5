import { expect, test } from 'vitest';
import type { Run } from '../../../../../src/definition/run.ts';
import { History } from '../../../../../src/history/history.ts';
import { drawPlan } from '../../../../../src/search/plans/draw-plan.ts';
import { accountForFaults } from '../../../../../src/search/plans/skipped-faults.ts';
import { command } from '../../../../../src/services/definition/nodes/command.ts';
import { node } from '../../../../../src/services/definition/nodes/node.ts';
import { defineTest } from '../../../../../src/services/definition/tests/define-test.ts';
import type { TestDefinition } from '../../../../../src/services/definition/tests/test-definition.ts';
import { rolesHitBy } from '../../../../../src/services/definition/tests/test-faults.ts';
import { liveSystem } from '../../../../../src/services/live/live-system.ts';
import { redis } from '../../../../../src/services/stores/redis/redis.ts';
import { counter } from '../../../../../src/workloads/catalogue/objects.ts';
import { serviceTest } from '../../../../helpers/service-test.ts';

const BASE = { workload: counter(), client: () => ({}) } as Pick<TestDefinition, 'workload' | 'client'>;
const [api, next, cache] = [node('v1.js'), node('v1.js', { upgrade: 'v2.js' }), redis()];

test.each([
  [{ api }, ['shutdown']],
  [{ cache }, ['terminated-session']],
  [{ api, cache }, ['shutdown', 'terminated-session']],
  [{ api, next }, ['shutdown', 'rolling-upgrade']],
])('the default faults suit the nodes (%#)', (nodes, optional) => {
  const always = ['crash', 'power-loss', 'pause', 'partition', 'reset', 'lost-reply', 'delay', 'broken-reply'];
  expect(serviceTest({ ...BASE, nodes }).faults).toEqual([...always, ...optional]);
});

test('each kind hits only the roles that can have it', () => {
  const all = serviceTest({ ...BASE, nodes: { api, next, cache }, targets: ['api', 'next', 'cache'] });
  expect(rolesHitBy('shutdown', all)).toEqual(['api', 'next']);
  expect(rolesHitBy('rolling-upgrade', all)).toEqual(['next']);
  expect(rolesHitBy('read-only', { ...all, targets: ['api'] })).toEqual(['cache']);
});

test('an upgrade that is never deployed is refused or named', () => {
  expect(() => defineTest({ ...BASE, nodes: { api, next }, targets: ['api'] })).toThrow(/"nodes.next" has an upgrade/);
  const system = liveSystem(serviceTest({ ...BASE, nodes: { next }, faults: [] }));
  const run = { plan: drawPlan(system, { seed: 1, preset: 'none' }), history: new History([]) } as Run;
  expect(accountForFaults(system, run)).toEqual({
    skipped: [{ kind: 'rolling-upgrade', reason: expect.stringContaining('`upgrade` was never deployed') }],
    isUntested: false,
  });
});

test('invalid options of a shutdown are refused', () => {
  expect(() => node('a.js', { graceMillis: 0 })).toThrow('"graceMillis" of node() must be a positive integer');
  expect(() => command(['a'], { graceMillis: 0.5 })).toThrow('"graceMillis" of command() must be a positive integer');
  expect(() => command(['a'], { upgrade: [] })).toThrow(/as a list/);
});
