import { expect, test } from 'vitest';
import type { FaultKind } from '../../../../src/nemesis/faults/catalogue.ts';
import { diagnoseGroups, type FailureGroup } from '../../../../src/search/campaign/failure-groups.ts';
import { sampleGroup } from '../../../helpers/campaign/sample-summary.ts';
import { violatedResult } from '../../../helpers/campaign/sample-outcomes.ts';

const NEVER = new AbortController().signal;

function group(seed: number, events: number, faults: readonly FaultKind[], anomaly = 'stale-order'): FailureGroup {
  const { signature } = sampleGroup();
  const fastest = violatedResult({ seed, events, faults });
  return { signature: { ...signature, anomaly, faults }, runs: seed, fastest, message: `of seed ${seed}` };
}

test('merges groups that require the same faults: runs add up, and the fastest run and the common faults are kept', async () => {
  const groups = [group(1, 900, ['crash', 'loss']), group(2, 400, ['crash', 'pause']), group(3, 100, ['loss'])];
  const needs = (one: FailureGroup) => Promise.resolve(one.signature.faults.filter((kind) => kind === 'crash'));
  const reported = (await diagnoseGroups(groups, needs, NEVER)).map(
    ({ signature, necessary, runs, fastest, message }) => {
      return [signature.faults, necessary, runs, fastest.seed, message];
    },
  );
  expect(reported).toEqual([
    [['crash'], ['crash'], 3, 2, 'of seed 2'],
    [['loss'], [], 3, 3, 'of seed 3'],
  ]);
});

test('a different anomaly is a different group, whatever it requires', async () => {
  const groups = [group(1, 900, ['crash']), group(2, 400, ['pause'], 'missing-commit')];
  expect(await diagnoseGroups(groups, () => Promise.resolve([]), NEVER)).toHaveLength(2);
});

test('diagnoses at most twenty groups, and reports the others unchanged', async () => {
  const groups = Array.from({ length: 22 }, (_, i) => group(i + 1, 100, ['crash'], `kind-${i}`));
  let requested = 0;
  const reported = await diagnoseGroups(groups, () => Promise.resolve([(requested++, 'crash')]), NEVER);
  expect(requested).toBe(20);
  expect(reported.map(({ necessary }) => necessary).slice(19)).toEqual([['crash'], null, null]);
});

test('can be interrupted between two groups', async () => {
  const groups = [group(1, 900, ['crash']), group(2, 400, ['pause'], 'b'), group(3, 400, ['loss'], 'c')];
  const user = new AbortController();
  const needs = () => {
    user.abort();
    return Promise.resolve([]);
  };
  expect((await diagnoseGroups(groups, needs, user.signal)).map(({ necessary }) => necessary)).toEqual([
    [],
    null,
    null,
  ]);
});
