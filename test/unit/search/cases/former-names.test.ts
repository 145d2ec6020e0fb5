// The fixtures were written before the fields `deaf` and `pastContract` were renamed.
import { expect, test } from 'vitest';
import { checkClaim } from '../../../../src/checkers/core/claims/check-claim.ts';
import { History } from '../../../../src/history/history.ts';
import { readResults } from '../../../../src/search/campaign/stored-results.ts';
import { isEdited } from '../../../../src/search/cases/case-file.ts';
import { upgradePlan } from '../../../../src/search/cases/former-names.ts';
import { drawPlan, readCase, simulatePlan, systemNamed } from '../../../helpers/bundled.ts';

const FOLDER = 'test/fixtures/former-names';

test('an earlier case counts as unedited, and gives its events and its verdict', () => {
  const recorded = readCase(`${FOLDER}/case.json`);
  const { run, result } = simulatePlan(recorded.plan);
  expect(isEdited(recorded)).toBe(false);
  expect([run.events, result.claimResult.verdict]).toEqual([recorded.events, 'violated']);
});

test('an earlier plan of a program names the runner maelstrom', () => {
  expect(upgradePlan({ runner: 'program', pastContract: null })).toEqual({
    runner: 'maelstrom',
    outsideFaultModel: null,
  });
});

test('earlier results are read', () => {
  expect(readResults(`${FOLDER}/campaign.jsonl`).results).toMatchObject([{ system: 'synod', outsideFaultModel: null }]);
});

test('the partitions of an earlier history are checked', () => {
  const request = {
    system: 'dynamodb',
    variant: null,
    seed: 1,
    preset: 'split-brain',
    outsideFaultModel: null,
    operations: 60,
  };
  const text = JSON.stringify(simulatePlan(drawPlan(request)).run.history.operations);
  const checkWith = (field: string) =>
    checkClaim(new History(JSON.parse(text.replaceAll('"grudge"', `"${field}"`))), systemNamed('dynamodb').claim);
  expect(checkWith('deaf')).toEqual(checkWith('grudge'));
  expect(checkWith('other')).not.toEqual(checkWith('grudge'));
});
