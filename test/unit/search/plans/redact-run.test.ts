import { expect, test } from 'vitest';
import { checkClaim } from '../../../../src/checkers/core/claims/check-claim.ts';
import type { Guarantee } from '../../../../src/checkers/core/guarantee.ts';
import { RECOVERY } from '../../../../src/checkers/recovery/recovery.ts';
import type { Run } from '../../../../src/definition/run.ts';
import { History } from '../../../../src/history/history.ts';
import { sentence } from '../../../../src/history/text/sentence.ts';
import { checkAndRedact } from '../../../../src/search/plans/check-run.ts';

const value = { token: 'v2.abcdef123', password: 'hunter2-hunter2' };
const history = new History([
  { index: 0, time: 0, process: 0, type: 'invoke', f: 'login', value: null },
  { index: 1, time: 1, process: 0, type: 'ok', f: 'login', value },
]);

test.each([
  ['holds', (token: string) => token.startsWith('v2.')],
  ['violated', (token: string) => !token.startsWith('v2.')],
  ['holds', (token: string) => token.split('.')[1]!.length > 0],
])('a verdict that depends on the form of a secret stays %s, also for the saved run', (verdict, isValid) => {
  const guarantee: Guarantee = {
    ...RECOVERY,
    check: ({ operations }) =>
      isValid((operations[1]!.value as typeof value).token)
        ? { verdict: 'holds', exercised: { tokens: 1 } }
        : {
            verdict: 'violated',
            exercised: {},
            anomalies: [{ kind: 'invalid', ...sentence`${value.token} is invalid.` }],
          },
  };
  const check = (one: History) =>
    checkClaim(one, { guarantees: [guarantee], tradeoffs: [], operations: { login: { access: 'write' } } });
  const { run, claimResult } = checkAndRedact({ history } as Run, {}, check);
  expect([claimResult.verdict, checkAndRedact(run, {}, check).claimResult.verdict]).toEqual([verdict, verdict]);
  expect(JSON.stringify([run, run.history.operations, claimResult])).not.toMatch(/hunter2|abcdef123/);
});
