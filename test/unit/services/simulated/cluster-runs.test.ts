// The default shape of a simulated cluster's runs.
import { expect, test } from 'vitest';
import { clients, etcd, workloads } from '../../../../src/api/index.ts';
import type { Plan } from '../../../../src/definition/plan.ts';
import { History } from '../../../../src/history/history.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { withAllGuarantees } from '../../../../src/services/definition/tests/describe-test.ts';
import { serviceTest, unstartedSystem } from '../../../helpers/service-test.ts';

const SECOND = 1_000_000;
const CLUSTER = { nodes: { n: etcd() }, ...clients.etcdRegisters('n'), faultLimits: { overlap: false } };

function drawPlans(electionSeconds: number | undefined, fields: object = {}): readonly Plan[] {
  const system = unstartedSystem(
    serviceTest({ ...CLUSTER, ...fields }),
    0,
    0,
    electionSeconds && electionSeconds * SECOND,
  );
  const request = { preset: system.defaults!.preset, operations: system.fitOperations!() };
  return Array.from({ length: 10 }, (_, i) => drawPlan(system, { ...request, seed: i + 1 }));
}

function pauseSeconds(plans: readonly Plan[]): readonly number[] {
  const pauses = plans.flatMap(({ faults }) => faults.filter(({ kind }) => kind === 'pause'));
  return [...new Set(pauses.map(({ durationMicros }) => durationMicros / SECOND))].sort((a, b) => a - b);
}

test.for([
  [0.2, {}, [1.5, 5]],
  [1.9, {}, [3, 5]],
  [6, {}, [9]],
  [undefined, {}, [5]],
  [undefined, { cap: 'CP' }, [5, 14]],
  [0.2, { faultMillis: 700 }, [0.7]],
  [0.2, { cap: 'CP', failoverMillis: 3_000 }, [1.5, 7]],
  [0.2, { cap: 'CP', failoverMillis: 3_000, timeLimitMillis: 20_000 }, [7]],
] as const)('an election of %s s with %j gives faults of %j seconds', ([seconds, fields, lengths]) => {
  expect(pauseSeconds(drawPlans(seconds, { faults: ['pause'], ...fields }))).toEqual(lengths);
});

const isMain = ({ kind }: Fault): boolean => ['crash', 'partition', 'pause'].includes(kind);
const turnsOf = ({ faults }: Plan): readonly Fault[] => faults.filter(({ kind }) => kind !== 'stalled-thread');
const WITH_CAP = { cap: 'CP', faults: ['default', '-stalled-thread'] };

test.for([0.7, 8, undefined])('with an election of %s s, two of every three turns are outages', (seconds) => {
  for (const turns of drawPlans(seconds, WITH_CAP).map(turnsOf)) {
    expect(turns.filter(isMain).length).toBeGreaterThanOrEqual(20);
    for (let count = 3; count <= turns.length; count += 3)
      expect(turns.slice(0, count).filter(isMain).length).toBeGreaterThanOrEqual((2 * count) / 3);
    const minor = ['power-loss', 'reset', 'lost-reply', 'delay', 'broken-reply'];
    expect(turns.map(({ kind }) => kind)).toEqual(expect.arrayContaining(minor));
  }
});

test('with "cap", long turns go to outages on their own, and the first cuts off one server', () => {
  for (const { faults } of drawPlans(2, { cap: 'CP', faultLimits: { overlap: true } })) {
    // The failover time and two timeouts, by default.
    const long = faults.filter(({ durationMicros }) => durationMicros === 14 * SECOND);
    expect(long.length).toBeGreaterThanOrEqual(3);
    expect(long.every(isMain)).toBe(true);
    expect(long[0]).toMatchObject({ kind: 'partition', shape: expect.stringMatching(/^(primaries|random-node)$/) });
    // The turn before may have been combined with an earlier one, and then end a little late.
    const disturbs = (one: Fault, other: Fault): boolean =>
      other.atMicros < one.atMicros + one.durationMicros &&
      other.atMicros + other.durationMicros > one.atMicros + SECOND;
    for (const one of long) expect(faults.filter((other) => disturbs(one, other))).toEqual([one]);
  }
});

test('every third seed has only reads in the first half of each partition', () => {
  const written = drawPlans(2, { faults: ['partition'] }).map(({ faults, operations }) => {
    const early = operations.filter(({ earliestMicros: micros = -1 }) =>
      faults.some(({ atMicros, durationMicros }) => micros >= atMicros && micros < atMicros + durationMicros / 2),
    );
    expect(early.some(({ f }) => f === 'read')).toBe(true);
    return early.some(({ f }) => f !== 'read');
  });
  expect(written).toEqual([true, true, false, true, true, false, true, true, false, true]);
});

test('a workload without reads keeps all its writes', () => {
  const fields = { workload: workloads.healthCheck(), guarantees: [], client: () => ({}), replicas: undefined };
  for (const { operations } of drawPlans(2, fields)) expect(operations.length).toBeGreaterThanOrEqual(1_000);
});

test.for([
  [{}, 1_000, 113],
  [{ operations: 100 }, 100, 15],
  [{ operations: 500 }, 500, 25],
  [{ operations: 5_000 }, 5_000, 113],
  [{ timeLimitMillis: 10_000 }, 200, 10],
] as const)('%j gives %i operations in about %i seconds', ([fields, operations, seconds]) => {
  // 36 turns of 1.5 s and their pauses take 81 s, and nine of them last 3.5 s longer.
  const [plan] = drawPlans(0.7, fields);
  expect(plan!.operations.filter(({ phase }) => phase === 'chaos')).toHaveLength(operations);
  expect(Math.abs(plan!.durationMicros! / SECOND - seconds)).toBeLessThan(4);
});

test('a cluster without "replicas" says that they were not compared', () => {
  const notesOf = (definition: Parameters<typeof serviceTest>[0]) =>
    withAllGuarantees(serviceTest(definition)).guarantees.flatMap(({ notes }) => notes?.(new History([])) ?? []);
  const { replicas: _, ...uncompared } = CLUSTER;
  expect(notesOf(uncompared)).toEqual([expect.stringContaining('replicas were not compared')]);
  expect(notesOf(CLUSTER)).toEqual([]);
  expect(notesOf({ ...uncompared, nodes: { n: etcd({ count: 1 }) } })).toEqual([]);
});
