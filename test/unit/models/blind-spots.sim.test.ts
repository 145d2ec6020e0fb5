// Behaviour needed to detect the bugs in scripts/mutation/listed-bugs.ts. Correct systems pass without any of it.
import { expect, test } from 'vitest';
import { checkLeaseDisjointness } from '../../../src/checkers/leases/lease-disjointness.ts';
import type { Plan } from '../../../src/definition/plan.ts';
import { History } from '../../../src/history/history.ts';
import { checkConfiguredReplication } from '../../../src/models/dynamo/checks/configured-replication.ts';
import { checkTwoPhaseCommit } from '../../../src/models/spanner/checks/two-phase-commit.ts';
import type { MicroOperation } from '../../../src/models/spanner/workload.ts';
import { drawPlan, simulate } from '../../helpers/bundled.ts';

const OPERATIONS = 100;

function plansOf(system: string): readonly Plan[] {
  return Array.from({ length: 40 }, (_, at) =>
    drawPlan({
      system,
      variant: null,
      seed: at + 1,
      preset: 'everything',
      outsideFaultModel: null,
      operations: OPERATIONS,
    }),
  );
}

test('spanner states all three steps of two-phase commit', () => {
  const isReported = (plan: Plan): boolean =>
    Object.values(checkTwoPhaseCommit(simulate(plan).history).exercised).every((count) => count > 0);
  expect(plansOf('spanner').some(isReported)).toBe(true);
});

test.each([
  ['hint', 1],
  ['key', 3],
])('dynamo reports that it drops a %s, which is meant for %i servers', (_, servers) => {
  const isReported = (plan: Plan): boolean => {
    const { history } = simulate(plan);
    expect(checkConfiguredReplication(history).verdict).toBe('holds');
    return history
      .observations('copy-dropped')
      .some(({ value }) => (value as { owners: string[] }).owners.length === servers);
  };
  expect(plansOf('dynamo').some(isReported)).toBe(true);
});

test('in some runs of spanner, many transactions read two lists and append to one', () => {
  const countWide = ({ operations }: Plan): number =>
    operations.filter(
      ({ f, value }) => f === 'txn' && (value as MicroOperation[]).map(([step]) => step).join() === 'r,r,append',
    ).length;
  // A quarter of the drawn operations; without `wideReads`, three in a hundred.
  expect(Math.max(...plansOf('spanner').map(countWide))).toBeGreaterThan(OPERATIONS / 7);
});

test('some runs of stripe have no charges in the second half', () => {
  const endsEarly = ({ operations }: Plan): boolean =>
    operations.slice(OPERATIONS / 2, OPERATIONS).every(({ f }) => f !== 'charge');
  expect(new Set(plansOf('stripe').map(endsEarly))).toEqual(new Set([true, false]));
});

test.each(['spanner', 'stripe', 'inventory'])('answers of %s name a lease that was claimed, and its time', (system) => {
  const { history } = simulate(plansOf(system)[0]!);
  expect(checkLeaseDisjointness(history).verdict).toBe('holds');
  // If every lease had ended when the run began, each answer that names one would be too late.
  const shortened = history.operations.map((operation) =>
    operation.f === 'lease' ? { ...operation, value: { ...(operation.value as object), until: 0 } } : operation,
  );
  expect(checkLeaseDisjointness(new History(shortened))).toMatchObject({
    anomalies: expect.arrayContaining([expect.objectContaining({ kind: 'answer-without-lease' })]),
  });
});
