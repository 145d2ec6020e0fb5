import { readDeletions, readTerms, readTimelines, readTweets, type ShownTimeline } from './timeline-history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import type { History, Invocation } from '../../history/history.ts';

export const NO_REAPPEARING_TWEET: Guarantee = {
  name: 'no-reappearing-tweet',
  promise: 'Once a deleted tweet has gone from a timeline, it never comes back on the same device.',
  anomalies: {
    'reappeared-tweet': 'A deleted tweet had gone from a timeline, and was shown again.',
  },
  check: checkNoReappearingTweet,
};

/** The last timeline of a device, and the deleted tweets that had disappeared from it, each with the first timeline without it. */
interface Session {
  last: ShownTimeline | undefined;
  readonly gone: Map<string, Invocation>;
}

/**
 * Compares each timeline with the one that the same device had shown before. A tweet has gone if it is not there any more although there was room, and
 * somebody had begun to delete it, unless its author was unfollowed at some time. O(tweets shown).
 */
export function checkNoReappearingTweet(history: History): Verdict {
  const { length } = readTerms(history);
  const deletions = readDeletions(history);
  const written = readTweets(history);
  /** Pairs of user and unfollowed author. After a new follow, old deletions of the author need not be known. */
  const unfollowed = new Set(
    history.of('unfollow').map(({ invoke }) => {
      const { user, author } = fieldsOf(invoke, '{ user, author }');
      return JSON.stringify([user, author]);
    }),
  );
  const sessions = new Map<string, Session>();
  const findings = new Findings();
  let gone = 0;
  for (const timeline of readTimelines(history)) {
    const { user, device, operation, tweets } = timeline;
    const name = JSON.stringify([user, device]);
    const session: Session = sessions.get(name) ?? { last: undefined, gone: new Map() };
    sessions.set(name, session);
    const shown = new Set(tweets.map(([text]) => text));
    for (const text of shown) {
      const without = session.gone.get(text);
      if (without !== undefined)
        findings.add('reappeared-tweet', () => ({
          message: `${describeInvocation(operation)} shows ${text} again, which had been deleted and gone from ${describeInvocation(without)}.`,
          operations: indicesOf(without, operation),
        }));
    }
    for (const [text] of session.last?.tweets ?? []) {
      const isDeleted = (deletions.get(text)?.invoke.index ?? Infinity) < (operation.completion?.index ?? Infinity);
      if (!isDeleted || shown.has(text) || tweets.length >= length) continue;
      if (unfollowed.has(JSON.stringify([user, written.get(text)?.author]))) continue;
      gone++;
      session.gone.set(text, operation);
    }
    session.last = timeline;
  }
  const exercised = { gone };
  return verdictOf(findings.all(), exercised, gone === 0 ? 'no deleted tweet had gone from a timeline' : undefined);
}
