import { expect, test } from 'vitest';
import { READ_YOUR_REMOVALS } from '../../../../../src/models/twitter/checks/read-your-removals.ts';
import { readYourTweets } from '../../../../../src/models/twitter/checks/read-your-tweets.ts';
import { checkNoReappearingTweet } from '../../../../../src/models/twitter/checks/no-reappearing-tweet.ts';
import { checkOrderlyTimelines } from '../../../../../src/models/twitter/checks/orderly-timelines.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const checkReadYourTweets = readYourTweets({ idBoundMicros: 0 }).check;

const PHONE = { user: 'u1', device: 1 };

/** u1 writes a and b on one phone; `a` is deleted if wanted; then the phone shows these timelines. */
function phone(isDeleted: boolean, ...timelines: readonly (readonly string[])[]): Recording {
  const recording = new Recording();
  for (const [tag, id] of Object.entries({ a: '1', b: '2' }))
    recording.perform(0, 'tweet', { ...PHONE, tag }, { ...PHONE, tag, id });
  timelines.forEach((tags, i) => {
    if (i === 1 && isDeleted) recording.perform(0, 'delete-tweet', { ...PHONE, tag: 'a' });
    const tweets = tags.map((tag) => [tag, tag === 'a' ? '1' : '2']);
    recording.perform(0, 'timeline', PHONE, { ...PHONE, tweets });
  });
  return recording;
}

test.each([
  [['b', 'a'], 'holds', undefined],
  [['a', 'b'], 'violated unsorted-timeline', /shows b below a, which has a lower id\.$/],
  [['b', 'b'], 'violated doubled-tweet', /shows b twice\.$/],
  [['b', 'c'], 'violated phantom-tweet', /shows c, which had not been posted\.$/],
] as const)('a timeline with %j: %s', (tags, summary, message) => {
  const verdict = checkOrderlyTimelines(phone(false, tags).history());
  expect(summaryOf(verdict)).toBe(summary);
  if (message !== undefined) expect(messageOf(verdict)).toMatch(message);
});

test("a user's own tweets appear immediately on the same device", () => {
  expect(summaryOf(checkReadYourTweets(phone(false, ['b', 'a']).history()))).toBe('holds');
  const verdict = checkReadYourTweets(phone(false, ['b']).history());
  expect(summaryOf(verdict)).toBe('violated missing-own-tweet');
  expect(messageOf(verdict)).toMatch(/missed .*\(operation 1\), which was posted from the same device\.$/);
  const tablet = phone(false, ['b', 'a']).perform(
    0,
    'timeline',
    { user: 'u1', device: 2 },
    { ...PHONE, device: 2, tweets: [] },
  );
  expect(summaryOf(checkReadYourTweets(tablet.history()))).toBe('holds');
});

test('a deleted tweet that has gone does not come back', () => {
  expect(summaryOf(checkNoReappearingTweet(phone(true, ['b', 'a'], ['b'], ['b']).history()))).toBe('holds');
  expect(summaryOf(checkNoReappearingTweet(phone(true, ['b', 'a'], ['b', 'a'], ['b']).history()))).toBe('holds');
  const verdict = checkNoReappearingTweet(phone(true, ['b', 'a'], ['b'], ['b', 'a']).history());
  expect(summaryOf(verdict)).toBe('violated reappeared-tweet');
  expect(messageOf(verdict)).toMatch(
    /shows the deleted tweet a again, although it had disappeared from .*\(operation 9\)/,
  );
});

/** u2 writes a, u1 makes these decisions about u2, and then the phone of u1 shows a tweet. */
function showing(tweet: readonly string[], ...decisions: readonly string[]): Recording {
  const recording = new Recording().perform(1, 'tweet', { user: 'u2', device: 1, tag: 'a', id: '1' });
  for (const f of decisions) recording.perform(0, f, { ...PHONE, author: 'u2' });
  return recording.perform(0, 'timeline', PHONE, { ...PHONE, tweets: [tweet] });
}

test.each([
  [['a', '1', 'u2'], ['follow'], 'vacuous'],
  [['a', '2', 'u2'], ['follow'], 'violated altered-tweet'],
  [['a', '1', 'u3'], ['follow'], 'violated altered-tweet'],
  [['a', '1', 'u2', 'a'], ['follow'], 'vacuous'],
  [['a', '1', 'u2', 'b'], ['follow'], 'violated altered-tweet'],
  [['a', '1', 'u2'], [], 'violated unrequested-tweet'],
])('a timeline with only %j after %j: %s', (tweet, decisions, summary) => {
  expect(summaryOf(checkOrderlyTimelines(showing(tweet, ...decisions).history()))).toBe(summary);
});

test('a tweet that is shown without its text is altered', () => {
  const recording = new Recording()
    .perform(1, 'tweet', { user: 'u2', device: 1, tag: 'a', text: 'hello', id: '1' })
    .perform(0, 'follow', { ...PHONE, author: 'u2' })
    .perform(0, 'timeline', PHONE, { ...PHONE, tweets: [['a', '1', 'u2']] });
  expect(summaryOf(checkOrderlyTimelines(recording.history()))).toBe('violated altered-tweet');
});

test.each([
  [['follow', 'unfollow'], 'violated ignored-removal'],
  [['unfollow', 'follow'], 'vacuous'],
  [['block', 'follow'], 'violated ignored-removal'],
])('a device shows an author after %j: %s', (decisions, summary) => {
  expect(summaryOf(READ_YOUR_REMOVALS.check(showing(['a', '1'], ...decisions).history()))).toBe(summary);
});

test('a device does not show a tweet that it has deleted', () => {
  const summary = (...tags: string[]): string => summaryOf(READ_YOUR_REMOVALS.check(phone(true, [], tags).history()));
  expect(summary('b')).toBe('holds');
  expect(summary('b', 'a')).toBe('violated ignored-removal');
});
