import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { resultOfCheck, underGuesses } from '../../../../src/actions/check/check.ts';
import { withAssumptions } from '../../../../src/checkers/core/assumptions.ts';
import { checkGuarantees } from '../../../../src/checkers/core/claims/check-claim.ts';
import { forEachKey } from '../../../../src/checkers/core/each-key.ts';
import { verdictOf } from '../../../../src/checkers/core/verdict.ts';
import { prepareJob } from '../../../../src/cli/check/prepare-job.ts';
import { publicAssume as assume } from '../../../../src/checkers/core/public-assume.ts';
import { historyFrom } from '../../../../src/history/read.ts';
import { sentence } from '../../../../src/history/text/sentence.ts';
import { calls } from '../../../helpers/calls.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const VERDICTS = {
  holds: verdictOf([], { reads: 1 }),
  violated: verdictOf([{ kind: 'lost', ...sentence`1 is missing.` }], { reads: 1 }),
  vacuous: verdictOf([], { reads: 0 }, 'no read'),
};
const guess = (otherwise) => assume.guessed('the read is final', 'Mark it', otherwise);
const UNREAD = assume.unconfirmed('no read followed 1', 'Read it');

test.each([
  ['holds', assume.declared('x'), 'holds'],
  ['violated', assume.declared('x'), 'violated'],
  ['holds', guess('holds'), 'holds'],
  ['holds', guess('violated'), 'unknown'],
  ['holds', guess('unknown'), 'unknown'],
  ['violated', guess('violated'), 'violated'],
  ['violated', guess('holds'), 'unknown'],
  ['violated', guess('vacuous'), 'unknown'],
  ['vacuous', guess('vacuous'), 'vacuous'],
  ['vacuous', guess('violated'), 'unknown'],
  ['holds', UNREAD, 'vacuous'],
  ['violated', UNREAD, 'violated'],
])('%s assuming %j is %s, however often the rule is applied', (kind, assumption, expected) => {
  const verdict = withAssumptions(VERDICTS[kind], [assumption]);
  expect(verdict.verdict).toBe(expected);
  expect(withAssumptions(verdict, [])).toEqual(verdict);
});

describe('a suspected violation keeps its condition', () => {
  const entries = [
    { type: 'invoke', f: 'enqueue', value: 1 },
    { type: 'ok', f: 'enqueue', value: 1 },
    { type: 'invoke', f: 'dequeue', value: null },
    { type: 'ok', f: 'dequeue', value: null },
  ].map((entry) => ({ process: 0, client: 'ann', ...entry }));

  test.for([false, true])('and names the clients, with a page: %s', async (hasPage) => {
    const folder = temporaryFolder();
    const file = join(folder, 'queue.jsonl');
    writeFileSync(file, entries.map((entry) => JSON.stringify(entry)).join('\n'));
    const { out } = await runCliHere('check', file, '--workload', 'queue', ...(hasPage ? ['--out', folder] : []));
    expect(out).toMatch(/ only if the last reads are final\. Under that guess: ann's enqueue [^.]*\. If the store/);
  });

  test('and names its key', () => {
    const check = () => withAssumptions(VERDICTS.violated, [guess('holds')]);
    const keyed = historyFrom(entries.map((entry) => ({ ...entry, key: 'a' })));
    expect(forEachKey({ name: 'each', check }).check(keyed).reason).toMatch(
      /^it is violated only if the read is final\. Under that guess: Key "?a"?: 1 is missing\. Mark it$/,
    );
  });
});

test('the reason has the line that decides the verdict', () => {
  expect(withAssumptions(VERDICTS.violated, [guess('holds')])).toHaveProperty(
    'reason',
    'it is violated only if the read is final. Under that guess: 1 is missing. Mark it',
  );
  expect(withAssumptions(VERDICTS.holds, [UNREAD])).toHaveProperty('reason', 'no read followed 1. Read it');
});

describe('a checker that lists its assumptions itself', () => {
  const check = (assumed) => {
    const guarantee = { name: 'own', anomalies: {}, check: () => ({ ...VERDICTS.holds, assumed }) };
    return checkGuarantees(historyFrom(calls('read')), { guarantees: [guarantee] })[0].verdict.verdict;
  };

  test('is subject to the same rule', () => {
    expect([check([UNREAD]), check([guess('violated')])]).toEqual(['vacuous', 'unknown']);
  });

  test('cannot use free text', () => {
    expect(() => check(['nothing was lost'])).toThrow('guarantee own assumed "nothing was lost"; expected');
  });
});

describe("a reader's guess", () => {
  const fresh = historyFrom(calls('write 1', 'read → 1'));
  const stale = historyFrom(calls('write 1', 'write 2', 'read → 1'));

  test.each([
    ['leaves a pass that the other reading shares', fresh, () => fresh, 'holds'],
    ['leaves a violation that the other reading shares', stale, () => stale, 'violated'],
    ['does not decide a pass', fresh, () => stale, 'unknown'],
    ['does not decide a violation', stale, () => fresh, 'unknown'],
    ['decides nothing if the other reading is not known', fresh, undefined, 'unknown'],
    ['decides nothing if the other reading is invalid', fresh, () => undefined, 'unknown'],
  ])('%s', async (_, history, otherwise, expected) => {
    const under = () => [{ findings: otherwise?.() && checkGuarantees(otherwise(), job.claim) }];
    const readings = () => otherwise && { under };
    const job = await prepareJob('history.csv', { spec: 'register' }, () => undefined, { readings });
    job.read.onAssumption(
      assume.guessed('the file is in time order', 'Add --sort', { readings: [{ flags: { sort: true } }] }),
    );
    const findings = await underGuesses(job, checkGuarantees(history, job.claim));
    expect(resultOfCheck(job, findings)).toMatchObject({
      verdict: expected,
      assumed: [{ kind: 'guessed', text: 'the file is in time order' }],
    });
  });
});
