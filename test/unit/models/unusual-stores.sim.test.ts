import { expect, test } from 'vitest';
import type { Plan } from '../../../src/definition/plan.ts';
import { whyUnsupportedCluster } from '../../../src/definition/systems/look-up.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import { partitionOff } from '../../../src/nemesis/follow-script.ts';
import { buildPlan } from '../../helpers/any-plan/build-plan.ts';
import type { Change, Outline } from '../../helpers/any-plan/outline.ts';
import { simulatePlan, systemNamed } from '../../helpers/bundled.ts';

const SECOND = 1_000_000;
const LOAD = { idleMicros: 0, loadMicros: 5 * SECOND, faults: [] };

function planOf(system: string, outline: Partial<Outline>): Plan {
  const usual = { seed: 1, operations: 40, changes: [], periods: [LOAD], healsCoreOnly: false };
  return buildPlan(systemNamed(system), { ...usual, ...outline });
}

function expectHolds(plan: Plan, guarantee = 'liveness'): void {
  const { guarantees } = simulatePlan(plan).result.claimResult;
  const namesOf = (wanted: string) =>
    guarantees.filter(({ verdict }) => verdict.verdict === wanted).map(({ name }) => name);
  expect(namesOf('violated')).toEqual([]);
  expect(namesOf('holds')).toContain(guarantee);
}

function crashOf(targets: readonly string[], atMicros: number, durationMicros: number): Fault {
  return { kind: 'crash', id: 1, atMicros, durationMicros, targets };
}

test.each(['stripe', 'whatsapp', 'cadence', 'inventory', 'dynamodb'])(
  '%s recovers from a power loss after two idle minutes',
  (system) => {
    const plan = planOf(system, { periods: [{ ...LOAD, idleMicros: 120 * SECOND }] });
    const fault: Fault = {
      kind: 'power-loss',
      id: 1,
      atMicros: 119 * SECOND,
      durationMicros: SECOND,
      targets: 'primaries',
    };
    expectHolds({ ...plan, faults: [fault] });
  },
);

const without = (server: number): Change => ({ server, copies: 0 });

test.each<[system: string, cluster: string, changes: Change[]]>([
  ['stripe', 'one client', [{ clients: 1 }]],
  ['dynamodb', 'a region of one server', [without(0), without(0)]],
  ['schemaless', 'two clusters', [without(6), without(6), without(6)]],
])('%s holds with %s', (system, _, changes) => {
  expectHolds(planOf(system, { changes, operations: 200 }));
});

test('a single client of the inventory also makes the final reads', () => {
  const { operations } = planOf('inventory', { changes: [{ clients: 1 }] });
  expect(operations).toContainEqual(expect.objectContaining({ phase: 'final', f: 'stock' }));
});

test('clients of DynamoDB append only to the lists of their own region, whatever the number of servers', () => {
  const plans = [1, 2, 3, 4, 5].map((seed) =>
    planOf('dynamodb', { seed, operations: 300, changes: [{ server: 0, copies: 3 }] }),
  );
  const appends = plans.flatMap(({ operations }) => operations.filter(({ f }) => f === 'append'));
  expect(appends.length).toBeGreaterThan(0);
  for (const { client, value } of appends)
    expect((value as string[])[0]).toContain(plans[0]!.topology.clients.find(({ name }) => name === client)!.region);
});

test.each([
  ['cadence', 'store-'],
  ['schemaless', 'cells-1'],
])('the core of %s has both servers of a group of two', (system, prefix) => {
  const { core } = planOf(system, { changes: [without(0)], healsCoreOnly: true });
  expect(core?.filter((name) => name.startsWith(prefix))).toHaveLength(2);
});

test('two of five servers of Schemaless commit nothing', () => {
  const plan = planOf('schemaless', { changes: [{ server: 2, copies: 3 }], operations: 100 });
  expectHolds({ ...plan, faults: [crashOf(['cells-1c', 'cells-1d', 'cells-1e'], 1, 4 * SECOND)] }, 'minority-refuses');
});

test('a follower of Schemaless that is cut off with its leader, from three others, shows nothing uncommitted', () => {
  const plan = planOf('schemaless', { changes: [{ server: 2, copies: 3 }], operations: 200 });
  const interval = { id: 1, atMicros: SECOND, durationMicros: 4 * SECOND };
  expectHolds({ ...plan, faults: [partitionOff(interval, ['cells-1c', 'cells-1d', 'cells-1e'], plan.topology)] });
});

test('a read of Spanner gets past three dead replicas of seven', () => {
  const { length } = planOf('spanner', {}).topology.servers.filter(({ votes }) => votes);
  const plan = planOf('spanner', { changes: [{ server: length - 1, copies: 8 - length }] });
  const dead = ['n2', 'n3', 'n4'];
  const core = plan.topology.servers.map(({ name }) => name).filter((name) => !dead.includes(name));
  expectHolds({ ...plan, core, faults: [crashOf(dead, SECOND, 5 * SECOND)] });
});

test('Spanner with exact time accepts polls of masters that have smeared a leap second for minutes', () => {
  const leap = {
    kind: 'leap-second',
    beginsIn: 'load',
    perMille: 1,
    durationMicros: 120 * SECOND,
    targets: 3,
    seed: 1,
  } as const;
  expectHolds(
    planOf('spanner', { changes: [{ setting: 'exactTime', value: true }], periods: [{ ...LOAD, faults: [leap] }] }),
  );
});

test.each([
  ['stripe', /^card-network/, 'servers named card-network must be at least 1, not 0'],
  ['cadence', /^store-[23]/, 'servers named store* must be at least 2, not 1'],
  ['whatsapp', /^chat-[34]/, 'region-2 has 4 devices, but its chat servers have room for 0'],
  ['inventory', /^shop/, 'servers named shop-* must be at least 1'],
  ['spanner', /^time/, 'time masters'],
  ['schemaless', /^cells-[23]/, 'it needs two clusters'],
])('%s refuses a cluster without %s', (system, missing, reason) => {
  const { topology, settings } = planOf(system, {});
  const servers = topology.servers.filter(({ name }) => !missing.test(name));
  expect(whyUnsupportedCluster(systemNamed(system), { topology: { ...topology, servers }, settings })).toContain(
    reason,
  );
});
