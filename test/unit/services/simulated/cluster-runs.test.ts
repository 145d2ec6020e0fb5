// The default shape of a simulated cluster's runs.
import { expect, test } from 'vitest';
import { clients, etcd } from '../../../../src/api/index.ts';
import type { Plan } from '../../../../src/definition/plan.ts';
import { History } from '../../../../src/history/history.ts';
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
  [0.2, { faultMillis: 700 }, [0.7]],
  [0.2, { cap: 'CP', failoverMillis: 3_000 }, [1.5, 7]],
  [0.2, { cap: 'CP', failoverMillis: 3_000, timeLimitMillis: 20_000 }, [7]],
] as const)('an election of %s s with %j gives faults of %j seconds', ([seconds, fields, lengths]) => {
  expect(pauseSeconds(drawPlans(seconds, { faults: ['pause'], ...fields }))).toEqual(lengths);
});

test('crashes, partitions and pauses have most turns, and every run has every kind', () => {
  for (const { faults } of drawPlans(0.7)) {
    const kinds = faults.map(({ kind }) => kind);
    const main = kinds.filter((kind) => ['crash', 'partition', 'pause'].includes(kind));
    expect(kinds.length).toBeGreaterThanOrEqual(15);
    expect(main.length).toBeGreaterThan(kinds.length / 2);
    expect(kinds).toEqual(expect.arrayContaining(['power-loss', 'reset', 'lost-reply', 'delay', 'broken-reply']));
  }
});

test.for([
  [{}, 1_000, 50],
  [{ operations: 100 }, 100, 15],
  [{ operations: 5_000 }, 5_000, 50],
  [{ timeLimitMillis: 10_000 }, 200, 10],
] as const)('%j gives %i operations in about %i seconds', ([fields, operations, seconds]) => {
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
