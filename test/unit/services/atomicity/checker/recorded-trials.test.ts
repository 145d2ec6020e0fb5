// Trials of real services and stores, checked without either. scripts/cases/trials.ts records them.
import { describe, expect, test } from 'vitest';
import { History } from '../../../../../src/history/history.ts';
import { readHistory } from '../../../../../src/history/read.ts';
import type { AcceptedDifference } from '../../../../../src/services/atomicity/checker/accept.ts';
import { FIRST_TRIAL, LAST_TRIAL, TRIAL, type Trial } from '../../../../../src/services/atomicity/checker/trial.ts';
import { checkAtomicity } from '../../../../helpers/check-atomicity.ts';
import { RECORDED_TWINS, recordingOf } from '../../../../helpers/recorded-twins.ts';

/** What the tests of these twins accept. */
const ACCEPTED: Readonly<Record<string, readonly AcceptedDifference[]>> = {
  'job-before-commit': [{ table: 'effect:mail', damage: 'missing-row', reason: 'the list never retries a job' }],
  outbox: [{ table: 'effect:approved', damage: 'extra-row', reason: 'consumers ignore repeated events' }],
};

describe.for(Object.entries(RECORDED_TWINS))('%s', ([name, finding]) => {
  test(`is found as ${finding}`, async () => {
    const { verdict, findings } = checkAtomicity(await readHistory(recordingOf(name, 'buggy')));
    expect([verdict, findings[0]]).toEqual(['violated', finding]);
  });

  test('holds once it is fixed', async () => {
    const { verdict, findings, notes } = checkAtomicity(await readHistory(recordingOf(name, 'correct')), {
      accept: ACCEPTED[name] ?? [],
    });
    expect([verdict, findings], notes).toEqual(['holds', []]);
  });

  test('does not hold without its races', async () => {
    const { operations } = await readHistory(recordingOf(name, 'correct'));
    const rest = operations.filter(({ f, value }) =>
      f === TRIAL ? (value as Trial).experiment.kind !== 'race' : f === FIRST_TRIAL || f === LAST_TRIAL,
    );
    const { verdict } = checkAtomicity(new History(rest.map((entry, index) => ({ ...entry, index }))));
    expect(['unknown', 'vacuous']).toContain(verdict);
  });
});
