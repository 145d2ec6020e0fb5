import { expect, test } from 'vitest';
import { type Plan, type PlanRequest, requestOf } from '../../../../src/definition/plan.ts';
import { type FailureGroup, FailureGroups, necessaryFaults } from '../../../../src/search/campaign/failure-groups.ts';
import { runBatch } from '../../../../src/search/engine/run-batch.ts';
import { findAnomaly } from '../../../../src/search/shrink/signature.ts';
import { ALL_SYSTEMS, drawPlan, simulatePlan, systemNamed } from '../../../helpers/bundled.ts';

/** The first failure group of the first seed that shows its variant's bug. */
async function failing(
  request: Omit<PlanRequest, 'seed' | 'outsideFaultModel' | 'operations'>,
  guarantee: string,
): Promise<FailureGroup> {
  const groups = new FailureGroups();
  for (let seed = 1; seed <= 20; seed++) {
    const [outcome] = await runBatch(ALL_SYSTEMS, [{ ...request, seed, outsideFaultModel: null, operations: 60 }]);
    if (outcome !== undefined && 'result' in outcome) groups.add(outcome.result);
    const found = groups.list().find(({ signature }) => signature.guarantee === guarantee);
    if (found !== undefined) return found;
  }
  throw new Error(`no seed breaks ${guarantee}`);
}

function fails({ signature: { guarantee, anomaly: kind } }: FailureGroup, plan: Plan): boolean {
  return findAnomaly(simulatePlan(plan).result.claimResult, { guarantee, kind }) !== undefined;
}

test('a bug that needs no fault needs none of those that its run had', async () => {
  const group = await failing(
    { system: 'dynamo', variant: 'equal-clocks-concurrent', preset: 'everything' },
    'bounded-siblings',
  );
  expect(group.fastest.faults.length).toBeGreaterThan(0);
  expect(await necessaryFaults(systemNamed(group.signature.system), group)).toEqual([]);
});

test('the run fails with the necessary kinds alone, and not without any one of them', async () => {
  const group = await failing(
    { system: 'dynamo', variant: 'strict-quorum', preset: 'everything' },
    'total-availability',
  );
  const necessary = (await necessaryFaults(systemNamed(group.signature.system), group))!;
  const plan = drawPlan(requestOf(group.fastest));
  const only = (kinds: readonly string[]): Plan => ({
    ...plan,
    faults: plan.faults.filter(({ kind }) => kinds.includes(kind)),
  });
  expect(necessary).not.toEqual([]);
  expect(fails(group, only(necessary))).toBe(true);
  for (const kind of necessary) expect(fails(group, only(necessary.filter((other) => other !== kind)))).toBe(false);
});

test('an abort between two runs ends the diagnosis without a result', async () => {
  const group = await failing(
    { system: 'dynamo', variant: 'strict-quorum', preset: 'everything' },
    'total-availability',
  );
  const controller = new AbortController();
  let runs = 0;
  const onRun = (): void => {
    if (++runs === 2) controller.abort();
  };
  expect(await necessaryFaults(systemNamed('dynamo'), group, () => controller.signal.aborted, onRun)).toBeNull();
  expect(runs).toBe(2);
});
