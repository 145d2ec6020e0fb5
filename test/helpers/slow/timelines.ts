import type { History, Invocation } from '../../../src/history/history.ts';

interface Value {
  readonly user: string;
  readonly author: string;
  readonly tag: string;
  readonly id: string;
  readonly tweets: readonly (readonly [tag: string, id: string])[];
}

const valueOf = ({ invoke, completion }: Invocation): Value => (completion?.value ?? invoke.value) as Value;
const startOf = ({ invoke }: Invocation): number => invoke.time;
const endOf = ({ completion }: Invocation): number => completion?.time ?? Infinity;

/** Whether two tweets have one id, or ids that are wrong by more than the bound: compares every two. */
export function hasWrongIds(history: History, boundNanos: number): boolean {
  const tweets = history.of('tweet').filter(({ outcome }) => outcome === 'ok');
  return tweets.some((tweet) =>
    tweets.some((other) => {
      if (tweet === other) return false;
      const [id, otherId] = [BigInt(valueOf(tweet).id), BigInt(valueOf(other).id)];
      return id === otherId || (endOf(other) + boundNanos < startOf(tweet) && otherId > id);
    }),
  );
}

/** Whether a final timeline misses a required tweet or shows a forbidden one, directly from the definition. */
export function hasWrongTimeline(history: History, length: number): boolean {
  const tweets = history.of('tweet');
  const deletions = history.of('delete-tweet').filter(({ outcome }) => outcome !== 'fail');
  const isDeleted = (tweet: Invocation, isSurely: boolean): boolean =>
    deletions.some((it) => valueOf(it).tag === valueOf(tweet).tag && (!isSurely || it.outcome === 'ok'));
  return history.of('timeline').some((timeline) => {
    const { user, tweets: shown } = valueOf(timeline);
    const visible = tweets.filter((tweet) => followings(history, user, valueOf(tweet).user).has(true));
    return tweets.some((tweet) => {
      const { user: author, tag } = valueOf(tweet);
      const followed = followings(history, user, author);
      if (shown.some(([name]) => name === tag)) return !followed.has(true) || isDeleted(tweet, true);
      const pushers = visible.filter(
        (other) => other.outcome !== 'ok' || Number(valueOf(other).id) >= Number(valueOf(tweet).id),
      );
      const isExpected = tweet.outcome === 'ok' && !followed.has(false) && !isDeleted(tweet, false);
      return isExpected && pushers.length <= length;
    });
  });
}

/** Whether a user sees an author in the end: both, where that depends on what came of a decision. */
function followings(history: History, user: string, author: string): ReadonlySet<boolean> {
  if (user === author) return new Set([true]);
  let possible = new Set([false]);
  const decide = ({ outcome }: Invocation, isFollowing: boolean): void => {
    possible = outcome === 'ok' ? new Set([isFollowing]) : new Set([...possible, isFollowing]);
  };
  for (const decision of history.of('follow', 'unfollow'))
    if (valueOf(decision).user === user && valueOf(decision).author === author)
      decide(decision, decision.invoke.f === 'follow');
  for (const block of history.of('block')) {
    const pair = [valueOf(block).user, valueOf(block).author];
    if (pair.includes(user) && pair.includes(author)) decide(block, false);
  }
  return possible;
}

const tagsOf = (timeline: Invocation): readonly string[] => valueOf(timeline).tweets.map(([tag]) => tag);
const lineOf = ({ completion }: Invocation): number => completion?.index ?? Infinity;

/** Whether some timeline is too long, has two tweets in the wrong order, one twice, or one that nobody had written. */
export function isDisorderly(history: History, length: number): boolean {
  const isWritten = (tag: string, until: number): boolean =>
    history.of('tweet').some((tweet) => valueOf(tweet).tag === tag && tweet.invoke.index < until);
  return history.of('timeline').some((timeline) => {
    const { tweets } = valueOf(timeline);
    const isWrong = ([tag, id]: readonly [string, string], i: number): boolean =>
      !isWritten(tag, lineOf(timeline)) ||
      tweets.slice(i + 1).some(([later, laterId]) => later === tag || BigInt(laterId) > BigInt(id));
    return tweets.length > length || tweets.some(isWrong);
  });
}

const isDeletedBefore = (history: History, tag: string, timeline: Invocation): boolean =>
  history.of('delete-tweet').some((it) => valueOf(it).tag === tag && it.invoke.index < lineOf(timeline));

/** Whether the only user misses one of his tweets in a timeline that has room. */
export function missesOwnTweet(history: History, length: number, boundNanos: number): boolean {
  return history.of('timeline').some((timeline) =>
    history.of('tweet').some((tweet) => {
      const { tag } = valueOf(tweet);
      const isExpected = lineOf(tweet) < timeline.invoke.index && !isDeletedBefore(history, tag, timeline);
      const last = history.of('tweet').find((it) => valueOf(it).tag === tagsOf(timeline).at(-1));
      const hasRoom =
        tagsOf(timeline).length < length || (last !== undefined && endOf(last) + boundNanos < startOf(tweet));
      return isExpected && hasRoom && !tagsOf(timeline).includes(tag);
    }),
  );
}

/** Whether the only device shows a tweet again that had been deleted, and gone from one timeline to the next. */
export function showsDeletedAgain(history: History, length: number): boolean {
  const timelines = history.of('timeline');
  return timelines.some((before, i) => {
    const [without, ...later] = timelines.slice(i + 1);
    if (without === undefined || tagsOf(without).length >= length) return false;
    return tagsOf(before).some(
      (tag) =>
        !tagsOf(without).includes(tag) &&
        isDeletedBefore(history, tag, without) &&
        later.some((timeline) => tagsOf(timeline).includes(tag)),
    );
  });
}
