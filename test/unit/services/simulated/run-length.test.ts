import { expect, test } from 'vitest';
import { node, postgres, workloads } from '../../../../src/api/index.ts';
import type { Plan } from '../../../../src/definition/plan.ts';
import { sufficientSeeds } from '../../../../src/search/campaign/choose-settings.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { serviceTest, unstartedSystem } from '../../../helpers/service-test.ts';

const SHOP = { nodes: { db: postgres(), api: node('./api.js') }, workload: workloads.set(), client: () => ({}) };

/** The plans of a default command. */
function plansFor(bootSeconds: number, fields: object = {}): readonly Plan[] {
  const system = unstartedSystem(serviceTest({ ...SHOP, ...fields }), 10_000, bootSeconds * 1e6);
  const request = { preset: system.defaults!.preset, operations: system.fitOperations!() };
  const length =
    sufficientSeeds([system], [{ ...request, system: system.name, variant: null, outsideFaultModel: null }]) ?? 10;
  return Array.from({ length }, (_, i) => drawPlan(system, { ...request, seed: i + 1 }));
}

const sizeOf = ({ operations, durationMicros }: Plan): readonly number[] => [
  operations.filter(({ phase }) => phase === 'chaos').length,
  durationMicros! / 1e6,
];

test.each([
  [0.3, {}, [120, 15]],
  [3, {}, [480, 30]],
  [100, {}, [960, 42]],
  [100, { operations: 40 }, [40, 15]],
  [100, { timeLimitMillis: 5_000 }, [120, 5]],
])('a boot of %d s with %j gives the operations and seconds %j', (bootSeconds, fields, size) => {
  expect(sizeOf(plansFor(bootSeconds, fields)[0]!)).toEqual(size);
});

test.each([
  [{}, 4],
  [{ operations: 40 }, 10],
])('with a costly boot and %j, %i runs have every kind of fault, and none repeats a restart', (fields, runs) => {
  const kinds = plansFor(100, fields).map(({ faults }) => faults.map(({ kind }) => kind));
  expect(kinds).toHaveLength(runs);
  for (const ofRun of kinds) {
    const restarts = ofRun.filter((kind) => ['crash', 'power-loss', 'shutdown'].includes(kind));
    expect(restarts).toEqual([...new Set(restarts)]);
  }
  expect(new Set(kinds.flat())).toEqual(new Set(unstartedSystem(serviceTest(SHOP)).defaultFaults));
});
