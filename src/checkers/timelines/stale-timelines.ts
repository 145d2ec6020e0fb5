import { readDeletions, readTerms, readTimelines, readTweets, type ShownTimeline } from './timeline-history.ts';
import { describeInvocation } from '../describe.ts';
import type { Measure, Tradeoff } from '../guarantee.ts';
import { isAcknowledgedBefore, mayPrecede } from '../staleness/stale-reads.ts';
import { fieldsOf } from '../values.ts';
import { groupBy } from '../../group-by.ts';
import type { History, Invocation } from '../../history/history.ts';

/** The cost of acknowledging a tweet before its fan-out. */
export const STALE_TIMELINES: Tradeoff = {
  name: 'stale-timelines',
  meaning: 'timelines that miss an acknowledged tweet of a followed author, out of all that had one to show',
  measure: measureStaleTimelines,
};

/** The cost of acknowledging a deletion before every server has it. */
export const RESURRECTED_TWEETS: Tradeoff = {
  name: 'resurrected-tweets',
  meaning: 'deleted tweets that a later timeline shows, out of all tweets with an acknowledged deletion',
  measure: measureResurrectedTweets,
};

interface Decision {
  readonly user: unknown;
  readonly author: unknown;
  readonly operation: Invocation;
}

/** A full timeline owes no tweet that is older than its last one. O(timelines × (tweets + decisions)). */
function measureStaleTimelines(history: History): Measure {
  const { length } = readTerms(history);
  const written = groupBy(readTweets(history).values(), ({ author }) => author);
  const deletions = readDeletions(history);
  const decisions = history.of('follow', 'unfollow', 'block').flatMap((operation): Decision[] => {
    const { user, author } = fieldsOf(operation.invoke, '{ user, author }');
    return operation.outcome === 'fail' ? [] : [{ user, author, operation }];
  });
  let observed = 0;
  let of = 0;
  let example: string | undefined;
  for (const timeline of readTimelines(history)) {
    const { tweets, operation: read } = timeline;
    const oldest = tweets[length - 1]?.[1] ?? 0n;
    const due = followedDuring(timeline, decisions)
      .flatMap((author) => written.get(author) ?? [])
      .filter(({ text, id = 0n, operation }) => {
        if (!isAcknowledgedBefore(operation, read) || id < oldest) return false;
        const deletion = deletions.get(text);
        return deletion === undefined || !mayPrecede(deletion, read);
      });
    if (due.length === 0) continue;
    of++;
    const shown = new Set(tweets.map(([text]) => text));
    const missed = due.find(({ text }) => !shown.has(text));
    if (missed === undefined) continue;
    observed++;
    example ??= `${describeInvocation(read)} misses ${describeInvocation(missed.operation)}, acknowledged before it began`;
  }
  return { observed, of, example };
}

/** The authors whom the user certainly followed throughout a read. A block holds in both directions, and for ever. */
function followedDuring({ user: reader, operation: read }: ShownTimeline, decisions: readonly Decision[]): string[] {
  const followed = new Set<unknown>();
  const blocked = new Set<unknown>();
  for (const { user, author, operation } of decisions) {
    if (!mayPrecede(operation, read)) break;
    const { f } = operation.invoke;
    if (f === 'block' && author === reader) blocked.add(user);
    if (user !== reader) continue;
    if (f === 'block') blocked.add(author);
    else if (f === 'unfollow') followed.delete(author);
    else if (isAcknowledgedBefore(operation, read)) followed.add(author);
  }
  return [...followed].filter((author) => !blocked.has(author)).map(String);
}

function measureResurrectedTweets(history: History): Measure {
  const lastShown = new Map<string, Invocation>();
  for (const { tweets, operation } of readTimelines(history))
    for (const [text] of tweets) lastShown.set(text, operation);
  const deleted = groupBy(
    history.of('delete-tweet').filter(({ outcome }) => outcome === 'ok'),
    ({ invoke }) => String(fieldsOf(invoke, '{ user, text }')['text']),
  );
  let observed = 0;
  let example: string | undefined;
  for (const [text, deletions] of deleted) {
    const read = lastShown.get(text);
    if (read === undefined || !deletions.some((deletion) => isAcknowledgedBefore(deletion, read))) continue;
    observed++;
    example ??= `${describeInvocation(read)} shows ${text}, whose deletion was acknowledged before it began`;
  }
  return { observed, of: deleted.size, example };
}
