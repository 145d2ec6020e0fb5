import { describe, expect, test } from 'vitest';
import { STALE_HOME_PAGES } from '../../../../../src/models/netflix/checks/stale-home-pages.ts';
import { tradeoffsNamed } from '../../../../helpers/bundled-guarantees.ts';
import { systemNamed } from '../../../../helpers/bundled.ts';
import { Recording } from '../../../../helpers/recording.ts';

function measured(name: string, recording: Recording): string {
  // Several systems have stale reads of their own kind.
  const [tradeoff] = name === 'stale-reads' ? systemNamed('dynamodb').claim.tradeoffs : tradeoffsNamed(name);
  const measure = tradeoff?.measure(recording.history());
  return `${measure?.observed} of ${measure?.of}`;
}

describe('a cache', () => {
  const filled = (): Recording => new Recording().perform(0, 'put', ['x', 1]);
  const get = (recording: Recording, ...values: number[]): Recording =>
    recording.perform(1, 'get', ['x', null], ['x', values]);

  test('a replaced value is a stale hit; a miss is not a hit', () => {
    expect(measured('stale-hits', get(get(get(filled().perform(0, 'put', ['x', 2]), 1), 2)))).toBe('1 of 2');
  });

  test('a read during a delete is neither stale nor a resurrection', () => {
    const during = get(filled().invoke(0, 'delete', ['x', null]), 1).complete(0, 'ok');
    expect(measured('stale-hits', during)).toBe('0 of 1');
    expect(measured('resurrected-entries', during)).toBe('0 of 1');
  });

  test('only a value from before a delete, read after it, is resurrected', () => {
    const replaced = (): Recording =>
      filled().perform(0, 'delete', ['x', null]).perform(0, 'put', ['x', 2]).perform(0, 'put', ['x', 3]);
    expect(measured('resurrected-entries', get(get(replaced(), 1), 1))).toBe('1 of 1');
    expect(measured('resurrected-entries', get(replaced(), 2).perform(0, 'delete', ['x', null]))).toBe('0 of 2');
  });
});

test('a register that is absent after its delete is not stale, and its old value is', () => {
  const deleted = new Recording().perform(0, 'write', ['x', 1]).perform(0, 'delete', ['x', null]);
  deleted
    .perform(1, 'get', ['x', null], ['x', []])
    .perform(1, 'get', ['x', null], ['x', [1]])
    .perform(1, 'read', ['x', null]);
  expect(measured('stale-reads', deleted)).toBe('1 of 3');
});

describe('a home page', () => {
  const played = (): Recording => new Recording().perform(0, 'play', { profile: 'ada', title: 'roma' });
  const browse = (recording: Recording, title: string, isDegraded = false, profile = 'ada'): Recording =>
    recording.perform(1, 'browse', { profile }, { profile, titles: [title] }, { isDegraded });

  const stalePages = (recording: Recording): string => {
    const { observed, of } = STALE_HOME_PAGES.measure(recording.history());
    return `${observed} of ${of}`;
  };

  test('is stale without the last title, or degraded, but not both', () => {
    const pages = browse(browse(browse(played(), 'roma'), 'dark'), 'dark', true);
    expect(stalePages(pages)).toBe('1 of 2');
    expect(measured('degraded-answers', pages)).toBe('1 of 3');
  });

  test('expects no title from another profile, and none while the last one is uncertain', () => {
    expect(stalePages(browse(played(), 'dark', false, 'ben'))).toBe('0 of 0');
    const open = played().invoke(2, 'play', { profile: 'ada', title: 'ozark' });
    browse(open, 'dark').perform(0, 'play', { profile: 'ada', title: 'crown' });
    expect(stalePages(browse(open, 'dark'))).toBe('0 of 0');
  });
});

describe('a timeline', () => {
  const TWEET = { user: 'ben', tag: 't5' };
  const PAIR = { user: 'ada', author: 'ben' };
  const tweeted = (): Recording =>
    new Recording().perform(0, 'follow', PAIR).perform(1, 'tweet', TWEET, { ...TWEET, id: '5' });
  const read = (recording: Recording, ...ids: string[]): Recording =>
    recording.perform(0, 'timeline', { user: 'ada' }, { user: 'ada', tweets: ids.map((id) => [`t${id}`, id]) });

  test('is stale without a tweet of a followed author', () => {
    expect(measured('stale-timelines', read(read(tweeted()), '5').perform(0, 'unfollow', PAIR))).toBe('1 of 2');
  });

  test.each([
    ['unfollow', PAIR],
    ['block', PAIR],
    ['block', { user: 'ben', author: 'ada' }],
    ['delete-tweet', TWEET],
  ])('expects nothing once %s %j has begun', (f, value) => {
    expect(measured('stale-timelines', read(tweeted().invoke(2, f, value)))).toBe('0 of 0');
  });

  test('expects nothing before both the follow and the tweet are acknowledged', () => {
    const following = tweeted().perform(0, 'unfollow', PAIR).invoke(2, 'follow', PAIR);
    expect(measured('stale-timelines', read(following))).toBe('0 of 0');
    const tweeting = new Recording().perform(0, 'follow', PAIR).invoke(1, 'tweet', TWEET);
    expect(measured('stale-timelines', read(tweeting))).toBe('0 of 0');
  });

  test('that is full expects only newer tweets', () => {
    const short = (): Recording => tweeted().planned({ timelineLength: 1 });
    expect(measured('stale-timelines', read(short(), '6'))).toBe('0 of 0');
    expect(measured('stale-timelines', read(short(), '4'))).toBe('1 of 1');
  });

  test('resurrects a tweet only after its deletion was acknowledged', () => {
    const deleted = read(tweeted().invoke(1, 'delete-tweet', TWEET), '5').complete(1, 'ok');
    expect(measured('resurrected-tweets', read(deleted))).toBe('0 of 1');
    expect(measured('resurrected-tweets', read(deleted, '5'))).toBe('1 of 1');
  });
});

test('the latency of matches leaves out riders without a driver', () => {
  const recording = new Recording();
  for (const [millis, driver] of [
    [100, 'a'],
    [400, 'b'],
    [1500, 'c'],
    [9000, null],
  ] as const)
    recording
      .invoke(0, 'dispatch', {})
      .wait(millis - 1)
      .complete(0, 'ok', { driver });
  expect(measured('match-latency', recording)).toBe('2000 of 3');
  expect(measured('matches-over-100-ms', recording)).toBe('2 of 3');
  expect(measured('matches-over-1000-ms', recording)).toBe('1 of 3');
});
