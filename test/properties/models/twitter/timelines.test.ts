import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { timeOrderedIds } from '../../../../src/models/twitter/checks/time-ordered-ids.ts';
import { readYourTweets } from '../../../../src/models/twitter/checks/read-your-tweets.ts';
import { COMPLETE_TIMELINES } from '../../../../src/models/twitter/checks/complete-timelines.ts';
import { checkNoReappearingTweet } from '../../../../src/models/twitter/checks/no-reappearing-tweet.ts';
import { checkOrderlyTimelines } from '../../../../src/models/twitter/checks/orderly-timelines.ts';
import type { History } from '../../../../src/history/history.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import {
  hasWrongIds,
  hasWrongTimeline,
  isDisorderly,
  missesOwnTweet,
  showsDeletedAgain,
} from '../../../helpers/slow/timelines.ts';

const NANOS_PER_MICRO = 1_000;
const BOUND_MICROS = 3_000;
const checkCompleteTimelines = COMPLETE_TIMELINES.check;
const checkReadYourTweets = readYourTweets({ idBoundMicros: BOUND_MICROS }).check;
const checkTimeOrderedIds = timeOrderedIds({ idBoundMicros: BOUND_MICROS }).check;
const LENGTH = 3;

function start(): Recording {
  return new Recording().planned({ timelineLength: LENGTH });
}

/** Three users tweet at the same time, and get ids that are more or less those of the time. */
const tweeting: fc.Arbitrary<History> = fc
  .array(fc.record({ client: fc.nat({ max: 2 }), offset: fc.nat({ max: 9 }) }), { minLength: 4, maxLength: 14 })
  .map((steps) => {
    const recording = start();
    const open = new Set<number>();
    steps.forEach(({ client, offset }, i) => {
      const isOpen = open.delete(client);
      if (isOpen)
        recording.complete(client, 'ok', { user: `u${client}`, tag: `t${i}`, id: String(10 * i + 10 * offset) });
      else {
        recording.invoke(client, 'tweet', { user: `u${client}`, tag: `t${i}` });
        open.add(client);
      }
    });
    return recording.history();
  });

test('ids are wrong exactly where two tweets contradict each other', async () => {
  await expectAgreement(
    tweeting,
    checkTimeOrderedIds,
    (history) => hasWrongIds(history, BOUND_MICROS * NANOS_PER_MICRO),
    2_000,
  );
});

/** Two users decide about each other and tweet, not always with a known outcome; then one of them reads. */
const reading: fc.Arbitrary<History> = fc
  .record({
    steps: fc.array(
      fc.record({
        user: fc.constantFrom('u1', 'u2'),
        f: fc.constantFrom('tweet', 'tweet', 'follow', 'follow', 'unfollow', 'block', 'delete-tweet'),
        isKnown: fc.nat({ max: 4 }).map((chance) => chance > 0),
      }),
      { minLength: 3, maxLength: 9 },
    ),
    hidden: fc.array(fc.nat({ max: 8 }), { maxLength: 3 }),
  })
  .map(({ steps, hidden }) => {
    const recording = start();
    const tags: string[] = [];
    steps.forEach(({ user, f, isKnown }, i) => {
      const tag = f === 'tweet' ? `t${i}` : (tags[0] ?? 't');
      const value = { user, author: user === 'u1' ? 'u2' : 'u1', tag };
      if (f === 'tweet') tags.push(tag);
      recording.invoke(i, f, value).complete(i, isKnown ? 'ok' : 'info', { ...value, id: String(i) });
    });
    const tweets = tags.filter((_, i) => !hidden.includes(i)).map((tag) => [tag, tag.slice(1)]);
    return recording.final().perform(99, 'timeline', { user: 'u1' }, { user: 'u1', tweets }).history();
  });

test('a timeline is wrong exactly where the definition says so', async () => {
  const isWrong = (history: History): boolean => hasWrongTimeline(history, LENGTH);
  await expectAgreement(reading, checkCompleteTimelines, isWrong, 2_000);
});

/** One user tweets, deletes and reads on one device, which shows some of the tweets, mostly in order. */
const alone: fc.Arbitrary<History> = fc
  .array(
    fc.record({
      f: fc.constantFrom('tweet', 'timeline', 'timeline', 'delete-tweet'),
      hidden: fc.array(fc.nat({ max: 4 }), { maxLength: 1 }),
      isSwapped: fc.nat({ max: 9 }).map((chance) => chance === 0),
    }),
    { minLength: 3, maxLength: 9 },
  )
  .map((steps) => {
    const recording = start();
    const user = { user: 'u1', device: 1 };
    const tags: string[] = [];
    steps.forEach(({ f, hidden, isSwapped }, i) => {
      if (f === 'tweet') {
        tags.unshift(`t${i}`);
        recording.perform(0, f, { ...user, tag: `t${i}` }, { ...user, tag: `t${i}`, id: String(i) });
      } else if (f === 'delete-tweet') recording.perform(0, f, { ...user, tag: tags.at(-1) ?? 't' });
      else {
        const tweets = tags.filter((_, place) => !hidden.includes(place)).map((tag) => [tag, tag.slice(1)]);
        recording.perform(0, f, user, { ...user, tweets: isSwapped ? tweets.reverse() : tweets });
      }
    });
    return recording.history();
  });

test('a timeline is disorderly exactly where two of its tweets are', async () => {
  await expectAgreement(alone, checkOrderlyTimelines, (history) => isDisorderly(history, LENGTH), 2_000);
});

test('an own tweet is missing exactly where the definition says so', async () => {
  await expectAgreement(
    alone,
    checkReadYourTweets,
    (history) => missesOwnTweet(history, LENGTH, BOUND_MICROS * NANOS_PER_MICRO),
    2_000,
  );
});

test.each([
  ['newer than its last one', [4, 3, 1], 'violated'],
  ['older than its last one', [4, 3, 2], 'holds'],
])('a full timeline without an own tweet that is %s: %s', (_, shown, verdict) => {
  const user = { user: 'u1', device: 1 };
  const recording = start();
  for (const i of [1, 2, 3, 4]) recording.wait(10).perform(0, 'tweet', { ...user, tag: `t${i}`, id: `${i}` });
  recording.perform(0, 'timeline', user, { ...user, tweets: shown.map((i) => [`t${i}`, `${i}`]) });
  expect(checkReadYourTweets(recording.history()).verdict).toBe(verdict);
});

test('a deleted tweet reappears exactly where three timelines show it', async () => {
  await expectAgreement(alone, checkNoReappearingTweet, (history) => showsDeletedAgain(history, LENGTH), 2_000);
});
