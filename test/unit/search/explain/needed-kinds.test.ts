import { expect, test } from 'vitest';
import type { Fault, FaultKind } from '../../../../src/nemesis/faults/catalogue.ts';
import { type FailingPlan, findNeededKinds } from '../../../../src/search/explain/needed-kinds.ts';
import { kindsIn } from '../../../../src/search/shrink/faults.ts';
import { crashOf, smallPlan } from '../../../helpers/small-plan.ts';

const KINDS = ['crash', 'pause', 'power-loss', 'delay'] as const;
const plan = smallPlan(
  [],
  KINDS.map((kind, id) => ({ ...crashOf(id, 'n1', id), kind }) as Fault),
);

/** For each run, the kinds that trigger each of its bugs. All runs have the same faults. */
async function needsOf(runs: readonly (readonly FaultKind[])[][], causes: readonly FaultKind[][], budget = Infinity) {
  let spent = 0;
  const failures = runs.map((bugs): FailingPlan => ({
    plan,
    async stillFails(variation) {
      if (spent++ >= budget) return undefined;
      return bugs.some((kinds) => kinds.every((kind) => kindsIn(variation).includes(kind)));
    },
  }));
  const needs = await findNeededKinds(failures, causes);
  return { needs: failures.map((failure) => needs.get(failure)), spent };
}

test('failures with the cause of the shrunk case take one run each', async () => {
  expect(await needsOf([[['power-loss']], [['power-loss']]], [['power-loss']])).toEqual({
    needs: [['power-loss'], ['power-loss']],
    spent: 2,
  });
});

test('a failure with the same faults does not inherit the needs of the shrunk case', async () => {
  const { needs } = await needsOf([[['power-loss']], [['pause', 'crash']], [[]]], [['power-loss']]);
  expect(needs).toEqual([['power-loss'], ['crash', 'pause'], []]);
});

test('a run with two independent bugs needs neither of their faults', async () => {
  expect((await needsOf([[['power-loss'], ['pause']]], [['power-loss']])).needs).toEqual([undefined]);
});

test('nothing is claimed about a failure that was not run again', async () => {
  const { needs } = await needsOf([[['power-loss']], [['power-loss']]], [['power-loss']], 1);
  expect(needs).toEqual([['power-loss'], undefined]);
});
