import { expect, test } from 'vitest';
import { timeOrderedIds } from '../../../../../src/models/twitter/checks/time-ordered-ids.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const checkTimeOrderedIds = timeOrderedIds({ idBoundMicros: 1_000_000 }).check;

/** Tweets with these ids, each acknowledged before the next one begins. */
function tweets(ids: readonly unknown[], pauseMillis: number): Recording {
  const recording = new Recording();
  ids.forEach((id, i) => {
    const value = { user: 'u1', tag: `t${i}` };
    recording.wait(pauseMillis).perform(0, 'tweet', value, { ...value, id });
  });
  return recording;
}

test('distinguishes ids that JavaScript numbers would round', () => {
  const verdict = checkTimeOrderedIds(tweets(['488392823828545536', '488392823828545537'], 2_000).history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ ids: 2, compared: 1 });
});

test('two tweets with the same id', () => {
  const verdict = checkTimeOrderedIds(tweets(['7', '7'], 0).history());
  expect(summaryOf(verdict)).toBe('violated duplicate-tweet-id');
  expect(messageOf(verdict)).toBe(
    "client 0's tweet with user u1, tag t0 (operation 1) and client 0's tweet with user u1, tag t1 (operation 3) got the same id, 7.",
  );
});

test('ids may be out of order inside the bound, and not beyond it', () => {
  expect(summaryOf(checkTimeOrderedIds(tweets(['8', '7'], 900).history()))).toBe('holds');
  const verdict = checkTimeOrderedIds(tweets(['8', '7'], 1_100).history());
  expect(summaryOf(verdict)).toBe('violated unordered-ids');
  expect(messageOf(verdict)).toBe(
    "client 0's tweet with user u1, tag t1 (operation 3) got a lower id than client 0's tweet with user u1, tag t0 (operation 1), which was acknowledged 1.10 s earlier.",
  );
});

test('an id that is a number is refused', () => {
  expect(() => checkTimeOrderedIds(tweets([7], 0).history())).toThrow(
    /operation 2, field "value".*expected ids that are strings of digits/,
  );
});
