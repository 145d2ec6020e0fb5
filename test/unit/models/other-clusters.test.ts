import { expect, test } from 'vitest';
import { simulate } from '../../helpers/bundled.ts';
import { customPlan, during, type PlanChanges, SECOND, violationsOf } from '../../helpers/models/custom-plan.ts';

function without(names: RegExp): PlanChanges {
  return { servers: (usual) => usual.filter(({ name }) => !names.test(name)) };
}

function withCopies(original: string, names: readonly string[]): PlanChanges {
  return {
    servers: (usual) => [...usual, ...names.map((name) => ({ ...usual.find((it) => it.name === original)!, name }))],
  };
}

test.each<[string, string, PlanChanges]>([
  ['kafka', 'one client', { clients: 1 }],
  ['twitter', 'one user', { clients: 1 }],
  ['geo', 'two regions', without(/north/)],
  ['geo', 'one region', without(/north|east/)],
  ['open-connect', 'fewer appliances', without(/isp-2|ix-1/)],
  ['open-connect', 'more appliances', withCopies('ix-1', ['ix-3', 'isp-4'])],
])('%s holds with %s', (system, _, changes) => {
  expect(violationsOf(customPlan(system, changes))).toEqual([]);
});

test('a Netflix device leaves a failed region of eight gateways in time', () => {
  const added = [4, 5, 6, 7, 8, 9].map((i) => `east-${i}`);
  const plan = customPlan('netflix', {
    ...withCopies('east-1', added),
    operations: [{ f: 'browse', value: { profile: 'ada' }, thinkMicros: SECOND }],
    faults: [{ kind: 'crash', ...during(0, 10), targets: ['east-1', 'east-2', ...added] }],
  });
  expect(violationsOf(plan)).toEqual([]);
});

test.each<[string, string, PlanChanges]>([
  ['kafka', 'a majority of the brokers must be able to commit', without(/n2|n3/)],
  ['kafka', 'idle followers fall out of sync', { settings: { fetchWaitMicros: SECOND } }],
  ['ringpop', 'the trip store needs two voting servers', without(/n1|n2/)],
  ['dynamo', 'a quorum of 4 exceeds the number of replicas', { settings: { writeQuorum: 4 } }],
  ['dynamo', 'clients miss their own writes', { settings: { readQuorum: 1 } }],
  ['evcache', 'a write needs 2 zones', { servers: (usual) => usual.slice(0, 1) }],
  ['netflix', 'east-1 has no profile server', without(/east.*profiles/)],
  ['netflix', 'overload it even without faults', { clients: 30, settings: { workMicros: 130_000 } }],
  ['open-connect', 'servers named origin', without(/origin/)],
  ['synod', 'must be in one region', { servers: (usual) => usual.map((it) => ({ ...it, region: it.name })) }],
])('%s refuses a plan: %s', (system, reason, changes) => {
  expect(() => simulate(customPlan(system, changes))).toThrow(reason);
});
