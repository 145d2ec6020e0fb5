import { readTerms, readTweets, type Tweeted } from './timeline-history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import type { History } from '../../history/history.ts';

export const TIME_ORDERED_IDS: Guarantee = {
  name: 'time-ordered-ids',
  promise: 'No two tweets have the same id, and ids are in the order of time but for a stated bound.',
  anomalies: {
    'duplicate-tweet-id': 'Two tweets have the same id.',
    'unordered-ids': 'A tweet has a lower id than one that was written longer before it than the bound allows.',
  },
  check: checkTimeOrderedIds,
};

interface Identified extends Tweeted {
  readonly id: bigint;
  readonly until: number;
}

/**
 * Checks that ids are unique and k-sorted: the id of a tweet is higher than those of all tweets that were acknowledged
 * before it began by more than the servers' bound. O(tweets log tweets).
 */
export function checkTimeOrderedIds(history: History): Verdict {
  const { idBoundNanos } = readTerms(history);
  const tweets = [...readTweets(history).values()].flatMap((tweet): readonly Identified[] => {
    const until = tweet.operation.completion?.time ?? Infinity;
    return tweet.id === undefined ? [] : [{ ...tweet, id: tweet.id, until }];
  });
  const findings = new Findings();
  const byId = new Map<bigint, Tweeted>();
  const acknowledged = tweets.toSorted((a, b) => a.until - b.until);
  let next = 0;
  let highest: Identified | undefined;
  let compared = 0;
  for (const tweet of tweets) {
    const same = byId.get(tweet.id);
    byId.set(tweet.id, tweet);
    if (same !== undefined)
      findings.add('duplicate-tweet-id', () => ({
        message: `${same.text} of ${same.author} and ${tweet.text} of ${tweet.author} have the same id.`,
        operations: indicesOf(same.operation, tweet.operation),
      }));
    for (let earlier = acknowledged[next]; earlier !== undefined; earlier = acknowledged[++next]) {
      if (earlier.until + idBoundNanos >= tweet.operation.invoke.time) break;
      if (highest === undefined || earlier.id > highest.id) highest = earlier;
    }
    if (highest === undefined) continue;
    compared++;
    const before = highest;
    if (before.id > tweet.id)
      findings.add('unordered-ids', () => ({
        message: `${describeInvocation(tweet.operation)} got a lower id than ${describeInvocation(before.operation)}, acknowledged ${Math.floor((tweet.operation.invoke.time - before.until) / 1_000_000)} ms before.`,
        operations: indicesOf(before.operation, tweet.operation),
      }));
  }
  const exercised = { ids: tweets.length, compared };
  return verdictOf(findings.all(), exercised, tweets.length < 2 ? 'there were no two tweets' : undefined);
}
