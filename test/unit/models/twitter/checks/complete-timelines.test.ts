import { expect, test } from 'vitest';
import { COMPLETE_TIMELINES } from '../../../../../src/models/twitter/checks/complete-timelines.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const checkCompleteTimelines = COMPLETE_TIMELINES.check;

type Step = readonly [client: 1 | 2, f: string, value?: object];

const FOLLOW: Step = [1, 'follow', { author: 'u2' }];
const TWEET: Step = [2, 'tweet', { tag: 'hello', id: '5' }];

/** The actions of u1 and u2, then u1's final timeline. */
function check(steps: readonly Step[], shown: readonly string[], length = 800) {
  const recording = new Recording().planned({ timelineLength: length });
  for (const [client, f, value] of steps) recording.wait(10).perform(client, f, { user: `u${client}`, ...value });
  const tweets = shown.map((tag) => [tag, '5']);
  return checkCompleteTimelines(
    recording.final().perform(0, 'timeline', { user: 'u1' }, { user: 'u1', tweets }).history(),
  );
}

test('a tweet of a followed author must be shown', () => {
  const verdict = check([FOLLOW, TWEET], ['hello']);
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ finalTimelines: 1, expected: 1 });
  const missing = check([FOLLOW, TWEET], []);
  expect(summaryOf(missing)).toBe('violated missing-tweet');
  expect(messageOf(missing)).toMatch(/\(operation 6\) missed .*\(operation 3\), although .* u1 follows u2\.$/);
});

test.each<[string, readonly Step[]]>([
  ['never followed', [TWEET]],
  ['unfollowed', [FOLLOW, TWEET, [1, 'unfollow', { author: 'u2' }]]],
  ['blocked', [FOLLOW, TWEET, [1, 'block', { author: 'u2' }]]],
  ['blocked by him', [FOLLOW, TWEET, [2, 'block', { author: 'u1' }]]],
])('a tweet by an author whom the user has %s', (_, steps) => {
  expect(summaryOf(check(steps, ['hello']))).toBe('violated stranger-in-timeline');
  expect(summaryOf(check(steps, []))).toBe('vacuous');
});

test('a deleted tweet', () => {
  const steps: readonly Step[] = [FOLLOW, TWEET, [2, 'delete-tweet', { tag: 'hello' }]];
  expect(summaryOf(check(steps, ['hello']))).toBe('violated deleted-tweet');
});

test('later tweets push out earlier ones', () => {
  const steps: readonly Step[] = [FOLLOW, TWEET, [2, 'tweet', { tag: 'again', id: '6' }]];
  expect(summaryOf(check(steps, ['again'], 1))).toBe('holds');
  expect(summaryOf(check(steps, ['hello'], 1))).toBe('violated missing-tweet');
});
