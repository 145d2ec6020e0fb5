import { expect, test } from 'vitest';
import type { Plan } from '../../../../src/definition/plan.ts';
import { LEASE_MICROS } from '../../../../src/models/twitter/servers/config.ts';
import type { Prober } from '../../../../src/search/shrink/prober.ts';
import { type ShrinkOptions, shrinkPlan } from '../../../../src/search/shrink/shrink-plan.ts';
import { systemNamed } from '../../../helpers/bundled.ts';
import { crashOf, plannedWrite, smallPlan } from '../../../helpers/small-plan.ts';

const WRITES = Array.from({ length: 20 }, (_, id) => plannedWrite(id, 'c1'));
const PLAN: Plan = {
  ...smallPlan(WRITES, [crashOf(1, 'n1', 0)]),
  system: 'twitter',
  settings: { timelineLength: 12, celebrityFollowers: 4, copyMicros: 10_000, leaseMicros: LEASE_MICROS },
};

/** Shrinks a plan of a system that fails whenever it gets the needed number of operations. */
function shrink(from: Plan, needed: (plan: Plan) => number, options: Partial<ShrinkOptions> = {}) {
  const evidence = {
    timing: new Map(),
    witness: [],
    prerequisites: [],
    citedSpans: [],
    digest: '',
    observedFaults: [],
    winners: [],
    lostChanges: [],
    isSimulated: true,
  };
  const prober: Prober = {
    workers: 1,
    probe: ({ plan }) => Promise.resolve({ evidence: plan.operations.length >= needed(plan) ? evidence : undefined }),
    close: () => Promise.resolve(),
  };
  return shrinkPlan(systemNamed(from.system), from, {
    signature: { guarantee: 'any', kind: 'any' },
    budget: 2000,
    prober,
    ...options,
  });
}

const fourForEachFollower = ({ settings }: Plan): number => 4 * Number(settings['celebrityFollowers']);
const fewWithFault = ({ faults }: Plan): number => (faults.length > 0 ? 2 : 15);

test('lowers a threshold to the other value that the system draws, and removes a needless exaggeration', async () => {
  const shrunk = await shrink(PLAN, fourForEachFollower);
  expect(shrunk?.plan.settings).toEqual({ ...PLAN.settings, celebrityFollowers: 2, timelineLength: 800 });
  expect(shrunk?.plan.operations).toHaveLength(4 * 2);
});

test('keeps a setting that the system never draws', async () => {
  const settings = { ...PLAN.settings, celebrityFollowers: 5, timelineLength: 800 };
  expect((await shrink({ ...PLAN, settings }, fourForEachFollower))?.plan.settings).toEqual(settings);
});

test('restores a fault that replaces many operations, and never reports a plan with more of them', async () => {
  const sizes: number[] = [];
  const shrunk = await shrink(PLAN, fewWithFault, { onDecision: ({ plan }) => sizes.push(plan.operations.length) });
  expect(shrunk?.plan.faults).toHaveLength(1);
  expect(shrunk?.plan.operations).toHaveLength(2);
  expect(sizes).toContain(15);
  expect(sizes).toEqual(sizes.toSorted((a, b) => b - a));
});

test('a budget that ends on a detour leaves the best plan', async () => {
  // The search ends with two dozen other timings.
  const budget = ((await shrink(PLAN, () => 15))?.runs ?? 0) - 24 - 10;
  const shrunk = await shrink(PLAN, () => 15, { budget });
  expect(shrunk).toMatchObject({ runs: budget, end: 'budget', plan: { faults: [] } });
  expect(shrunk?.plan.operations).toHaveLength(15);
});

test('keeps other delays that make an operation unnecessary, within the budget', async () => {
  const needed = ({ salt }: Plan): number => (salt === 3 ? 1 : 2);
  const shrunk = await shrink({ ...PLAN, operations: WRITES.slice(0, 2) }, needed, { onlyRemoves: true });
  expect(shrunk).toMatchObject({ end: 'minimal', plan: { salt: 3, operations: [{}] } });

  const budget = (await shrink(PLAN, () => 2, { onlyRemoves: true }))!.runs - 10;
  expect(await shrink(PLAN, () => 2, { onlyRemoves: true, budget })).toMatchObject({ end: 'minimal', runs: budget });
});

test.each([
  ['names link priorities that the failure needs', Infinity, ['link priorities']],
  ['drops link priorities that it does not need', 2, []],
])('%s', async (_, neededWithout, names) => {
  const plan = { ...PLAN, priorities: { stepMicros: 500, changes: [] } };
  const shrunk = await shrink(plan, ({ priorities }) => (priorities === undefined ? neededWithout : 2));
  expect(shrunk?.conditions?.map(({ name }) => name)).toEqual(names);
});

const fewAtFirstServer = ({ topology }: Plan): number => (topology.clients.every(({ home }) => home === 'n1') ? 3 : 15);

test('moves the clients of a region to one server, if that saves operations', async () => {
  const first = { ...PLAN.topology.clients[0]!, name: 'c0', home: 'n1' };
  const topology = { ...PLAN.topology, clients: [first, { ...first, name: 'c1', home: 'n2' }] };
  expect((await shrink({ ...PLAN, topology }, fewAtFirstServer))?.plan.operations).toHaveLength(3);
});

test('a search that ends early has tested its faults, and calls only those needed that are', async () => {
  const plan = { ...PLAN, faults: [crashOf(1, 'n1', 0), crashOf(2, 'n1', 5_000_000)] };
  const options = { onlyRemoves: true, budget: 6 };
  const shrunk = await shrink(plan, ({ faults }) => (faults.some(({ id }) => id === 2) ? 2 : Infinity), options);
  expect(shrunk).toMatchObject({ end: 'budget', needed: [2], plan: { faults: [{ id: 2 }] } });
});

test('a pass that has stopped paying leaves the budget to the others', async () => {
  // No crash can go, and testing each of them would take the whole budget.
  const faults = Array.from({ length: 60 }, (_, id) => crashOf(id, 'n1', id * 5_000_000));
  const needed = (plan: Plan): number => (plan.faults.length === faults.length ? 1 : Infinity);
  const shrunk = await shrink({ ...PLAN, faults }, needed, { onlyRemoves: true, budget: 60 });
  expect(shrunk?.plan.operations).toHaveLength(1);

  const complete = await shrink({ ...PLAN, faults }, needed, { onlyRemoves: true });
  expect(complete?.end).toBe('minimal');
  // Of 60 faults, it has tried to drop each by itself.
  expect(complete!.runs).toBeGreaterThan(faults.length);
});
