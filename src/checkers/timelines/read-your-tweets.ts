import { readDeletions, readTerms, readTweets, timelineOf, type Tweeted } from './timeline-history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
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
 * every tweet that was acknowledged on its device before, unless somebody began to delete it or there was no room. Linear in what was shown.
 */
export function checkReadYourTweets(history: History): Verdict {
  const { length } = readTerms(history);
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
    if (operation.invoke.f === 'tweet') {
      const tweet = written.get(String(fieldsOf(operation.invoke, '{ user, device, text }')['text']));
      if (tweet !== undefined) own.set(session, [...before, tweet]);
      continue;
    }
    const { user, tweets } = timelineOf(operation);
    if (tweets.length >= length) continue;
    const kept = before.filter((tweet) => isKept(tweet, operation.completion?.index ?? Infinity));
    own.set(session, kept);
    const shown = new Set(tweets.map(([text]) => text));
    const owed = kept.filter((tweet) => (tweet.operation.completion?.index ?? Infinity) < operation.invoke.index);
    expected += owed.length;
    const missing = owed.find(({ text }) => !shown.has(text));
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

function sessionOf({ invoke }: Invocation): string {
  const { user, device } = fieldsOf(invoke, '{ user, device }');
  return JSON.stringify([user, device]);
}
