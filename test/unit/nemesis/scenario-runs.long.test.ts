import { expect, test } from 'vitest';
import { SPLIT_BRAIN_2013 } from '../../../src/models/kafka/incidents.ts';
import type { Scenario, Step } from '../../../src/nemesis/scenario.generated.ts';
import { drawPlan, simulatePlan } from '../../helpers/bundled.ts';

/** Seeds of the leap second of 2012 in which external consistency is violated. */
function violating(variant: string | null, seeds: readonly number[]): readonly number[] {
  return seeds.filter((seed) => {
    const preset = 'leap-second-2012';
    const plan = drawPlan({ system: 'spanner', variant, seed, preset, outsideFaultModel: null, operations: 200 });
    const { guarantees } = simulatePlan(plan).result.claimResult;
    return guarantees.some(({ name, verdict }) => name === 'external-consistency' && verdict.verdict === 'violated');
  });
}

test('the leap second of 2012: stepped it breaks external consistency, smeared it does not', () => {
  const seeds = [1, 2, 3, 4, 5, 6];
  expect(violating('stepped-leap-second', seeds).length).toBeGreaterThan(0);
  expect(violating(null, seeds)).toEqual([]);
});

/** Kinds of anomalies of kafka in the split brain of 2013, by seed. */
function splitBrain(variant: string | null, seeds: readonly number[]): readonly (readonly string[])[] {
  return seeds.map((seed) => {
    const preset = 'split-brain-2013';
    const plan = drawPlan({ system: 'kafka', variant, seed, preset, outsideFaultModel: null, operations: 200 });
    const { guarantees } = simulatePlan(plan).result.claimResult;
    return guarantees.flatMap(({ verdict }) =>
      verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind) : [],
    );
  });
}

test('the split brain of 2013: logs diverge where controllers have no epochs, and nothing is violated where they have', () => {
  // About one run in four loses a write.
  const seeds = Array.from({ length: 12 }, (_, i) => i + 1);
  const kinds = splitBrain('controller-without-epoch', seeds).flat();
  expect(kinds).toContain('diverged-logs');
  expect(kinds).toContain('lost-write');
  expect(splitBrain(null, seeds)).toEqual(seeds.map(() => []));
});

test('over ordered links the same script is another run of the same plan, and nothing is violated either', () => {
  const requested = {
    system: 'kafka',
    variant: null,
    seed: 3,
    preset: 'none',
    outsideFaultModel: null,
    operations: 200,
  } as const;
  const doubling: Step = { at: '1s', for: '6s', fault: 'duplication', with: { perMillion: 200_000 } };
  const script: Scenario = { ...SPLIT_BRAIN_2013, steps: [doubling, ...SPLIT_BRAIN_2013.steps] };
  const ordered: Scenario = { ...script, links: 'ordered' };
  const runs = [script, ordered].map((scenario) => simulatePlan(drawPlan({ ...requested, scenario })));
  const [datagrams, connections] = runs.map(({ run }) => run);
  expect(connections?.plan).toEqual({ ...datagrams?.plan, scenario: ordered, links: 'ordered' });
  expect(connections?.digest).not.toBe(datagrams?.digest);
  expect(runs.map(({ result }) => result.claimResult.verdict)).toEqual(['holds', 'holds']);
  const tooLate = 'kafka: a duplicate or late request arrived';
  expect(datagrams?.coverage[tooLate]).toBeGreaterThan(0);
  expect(connections?.coverage[tooLate] ?? 0).toBe(0);
});

test.each([
  ['spanner', [1, 2, 3, 4]],
  ['stripe', [1, 2]],
  ['kafka', [1, 2]],
])('the partition of 2016: the minority of %s refuses, and nothing is violated', (system, seeds) => {
  const costs = seeds.map((seed) => {
    const preset = 'partition-2016';
    const plan = drawPlan({ system, variant: null, seed, preset, outsideFaultModel: null, operations: 200 });
    const { claimResult } = simulatePlan(plan).result;
    expect(claimResult.verdict).toBe('holds');
    return claimResult.availabilityCost;
  });
  const refused = costs.map(({ minorityOperations, minorityAnswered }) => minorityOperations - minorityAnswered);
  expect(refused.reduce((sum, count) => sum + count, 0)).toBeGreaterThan(0);
});
