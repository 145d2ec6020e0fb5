import { expect, test } from 'vitest';
import type { Plan } from '../../../../src/definition/plan.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { node } from '../../../../src/services/definition/nodes/node.ts';
import type { TestDefinition } from '../../../../src/services/definition/tests/test-definition.ts';
import { redis } from '../../../../src/services/stores/redis/redis.ts';
import { set } from '../../../../src/workloads/catalogue/objects.ts';
import { serviceTest, unstartedSystem } from '../../../helpers/service-test.ts';

const SECOND = 1_000_000;

function drawPlans(options: Partial<TestDefinition>, startMicros?: number): readonly Plan[] {
  const definition = { nodes: { api: node('none.js') }, workload: set(), client: () => ({}), ...options };
  const system = unstartedSystem(serviceTest(definition), startMicros);
  return Array.from({ length: 40 }, (_, seed) => drawPlan(system, { ...system.defaults, seed }));
}

const timesOf = ({ operations }: Plan): readonly number[] =>
  operations.flatMap(({ phase, earliestMicros }) => (phase === 'chaos' ? [earliestMicros!] : []));

const shareOf = (answers: readonly boolean[]): number => answers.filter(Boolean).length / answers.length;

test.each([0.01, 3, 20])(
  'a single server that starts in %d s is up for most operations, despite crashes',
  (seconds) => {
    const plans = drawPlans({ faults: ['crash'] }, seconds * SECOND);
    const areUp = plans.flatMap((plan) =>
      timesOf(plan).map((time) =>
        plan.faults.every(
          ({ atMicros, durationMicros }) => time < atMicros || time > atMicros + durationMicros + seconds * SECOND,
        ),
      ),
    );
    expect(shareOf(areUp)).toBeGreaterThan(0.5);
    expect(shareOf(plans.map(({ faults }) => faults.length >= 3))).toBeGreaterThan(0.9);
  },
);

test('most faults begin within 256 ms after an operation', () => {
  const areAimed = drawPlans({ faults: ['pause'] }).flatMap((plan) =>
    plan.faults.map(({ atMicros }) => timesOf(plan).some((time) => time <= atMicros && atMicros - time <= 256_000)),
  );
  expect(shareOf(areAimed)).toBeGreaterThan(0.7);
});

test('every kind of a run occurs before any is repeated', () => {
  for (const { faults } of drawPlans({ faults: ['pause', 'crash', 'delay', 'reset'] })) {
    const counts = [...Map.groupBy(faults, ({ kind }) => kind).values()].map(({ length }) => length);
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
  }
});

test('some operations follow the heal, and a time limit is kept', () => {
  for (const plan of drawPlans({ timeLimitMillis: 4_000 }, 3 * SECOND)) {
    expect(plan.durationMicros).toBe(4 * SECOND);
    expect(plan.faults).not.toEqual([]);
    expect(Math.max(...timesOf(plan))).toBeGreaterThan(4 * SECOND);
  }
});

test('the number of clients varies unless it is given, and some bursts exceed two pools of ten connections', () => {
  const countsOf = (plans: readonly Plan[]): Set<number> =>
    new Set(plans.map(({ topology }) => topology.clients.length));
  expect(countsOf(drawPlans({ clients: 3 }))).toEqual(new Set([3]));
  const plans = drawPlans({});
  expect(countsOf(plans).size).toBeGreaterThan(2);
  const hasBurst = (plan: Plan): boolean =>
    plan.topology.clients.length > 20 &&
    timesOf(plan).some((time, _, all) => all.filter((other) => Math.abs(other - time) <= 1_000).length > 20);
  expect(plans.some(hasBurst)).toBe(true);
});

test('the preset startup hits the first start, and operations follow the faults', () => {
  for (const plan of drawPlans({ faults: ['startup'] }, 2 * SECOND)) {
    expect(plan.isColdStart).toBe(true);
    expect(plan.faults[0]!.atMicros).toBeLessThanOrEqual(2 * SECOND);
    const ends = plan.faults.map(({ atMicros, durationMicros }) => atMicros + durationMicros);
    expect(Math.min(...timesOf(plan))).toBeGreaterThan(Math.max(...ends));
  }
});

const WITH_STORE = { nodes: { api: node('none.js', { upgrade: 'next.js' }), cache: redis() } };
const kindsOf = (plans: readonly Plan[]): readonly string[] =>
  [...new Set(plans.flatMap(({ faults }) => faults.map(({ kind }) => kind)))].sort();

test.each([{}, { faultMillis: 5_000 }])(
  'any ten consecutive seeds from 1 on have all 13 default kinds (%o)',
  (options) => {
    const plans = drawPlans({ ...WITH_STORE, ...options }, 5 * SECOND);
    for (let first = 1; first <= 30; first++) expect(kindsOf(plans.slice(first, first + 10))).toHaveLength(13);
  },
);

test('some runs have one kind, and others several', () => {
  const kinds = drawPlans(WITH_STORE).map((plan) => kindsOf([plan]));
  for (const kind of ['lost-call', 'stalled-call', 'crash', 'pause']) expect(kinds).toContainEqual([kind]);
  expect(shareOf(kinds.map(({ length }) => length > 1))).toBeGreaterThan(1 / 3);
});

test('in three of ten runs, lost calls begin after the last shutdown', () => {
  const plans = drawPlans(WITH_STORE).filter((plan) => kindsOf([plan]).join() === 'lost-call,shutdown');
  expect(plans).toHaveLength(12);
  for (const { faults } of plans) expect(faults.findIndex(({ kind }) => kind === 'lost-call')).toBe(faults.length - 1);
});

test.each([[['crash', 'delay']], [['crash', 'lost-call']], [['lost-call', 'stalled-call']]] as const)(
  'the runs of a test with the faults %j have these and no others',
  (faults) => {
    const plans = drawPlans({ ...WITH_STORE, faults });
    expect(kindsOf(plans)).toEqual(faults);
    for (const plan of plans) expect(plan.faults).not.toEqual([]);
  },
);
