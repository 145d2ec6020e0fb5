import { endOf, readDeletions, readTerms, readTweets, timelineOf, type Tweeted } from './timeline-history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { isAcknowledgedBefore } from '../staleness/stale-reads.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import type { History, Invocation } from '../../history/history.ts';

export const READ_YOUR_TWEETS: Guarantee = {
  name: 'read-your-tweets',
  promise: 'Whoever has tweeted sees that in his timeline on the same device, at once and from then on.',
  anomalies: {
    'missing-own-tweet': 'A user did not see a tweet that he had written on the same device.',
  },
  check: checkReadYourTweets,
};

/**
 * Read your writes (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994), a device being a session: a timeline has
 * every tweet that was acknowledged on its device before, unless somebody began to delete it. A full timeline owes only
 * those that are certainly newer than its last one. Linear in the tweets and in what was shown.
 */
export function checkReadYourTweets(history: History): Verdict {
  const { length, idBoundNanos } = readTerms(history);
  const written = readTweets(history);
  const deletions = readDeletions(history);
  const isKept = ({ text }: Tweeted, until: number): boolean => (deletions.get(text)?.invoke.index ?? Infinity) > until;
  const own = new Map<string, Tweeted[]>();
  const findings = new Findings();
  let expected = 0;
  for (const operation of history.of('tweet', 'timeline')) {
    if (operation.outcome !== 'ok') continue;
    const session = sessionOf(operation);
    const before = own.get(session) ?? [];
    own.set(session, before);
    if (operation.invoke.f === 'tweet') {
      const tweet = written.get(String(fieldsOf(operation.invoke, '{ user, device, text }')['text']));
      if (tweet !== undefined) before.push(tweet);
      continue;
    }
    const { user, tweets } = timelineOf(operation);
    const since = tweets.length < length ? -Infinity : madeBy(written, tweets.at(-1)) + idBoundNanos;
    const recent = before.splice(before.findLastIndex((tweet) => tweet.operation.invoke.time <= since) + 1);
    const shown = new Set(tweets.map(([text]) => text));
    let missing: Tweeted | undefined;
    // Deleted and missing tweets are not put back, so that no later timeline looks at them.
    for (const tweet of recent.filter((it) => isKept(it, operation.completion?.index ?? Infinity))) {
      const isOwed = isAcknowledgedBefore(tweet.operation, operation);
      if (isOwed) expected++;
      if (isOwed && !shown.has(tweet.text)) missing ??= tweet;
      else before.push(tweet);
    }
    if (missing !== undefined)
      findings.add('missing-own-tweet', () => ({
        message: `${describeInvocation(operation)} does not show ${missing.text}, which ${user} had tweeted on the same device.`,
        operations: indicesOf(missing.operation, operation),
      }));
  }
  const exercised = { ownTweetsExpected: expected };
  return verdictOf(
    findings.all(),
    exercised,
    expected === 0 ? 'nobody read on a device after he had tweeted there' : undefined,
  );
}

/**
 * The time by which the id of a shown tweet had certainly been made. Ids alone don't tell which tweets are newer: a tweet
 * that was sent to two servers has two, and its author knows one.
 */
function madeBy(written: ReadonlyMap<string, Tweeted>, shown: readonly [string, bigint] | undefined): number {
  const tweet = shown && written.get(shown[0]);
  return shown !== undefined && tweet?.id !== undefined && shown[1] <= tweet.id ? endOf(tweet) : Infinity;
}

function sessionOf({ invoke }: Invocation): string {
  const { user, device } = fieldsOf(invoke, '{ user, device }');
  return JSON.stringify([user, device]);
}
