import {
  endOf,
  readDeletions,
  readTerms,
  readTimelines,
  readTweets,
  type ShownTimeline,
  type Tweeted,
} from './timeline-history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import type { Guarantee, Measure, Tradeoff } from '../guarantee.ts';
import { countPreceding, isAcknowledgedBefore, mayPrecede } from '../staleness/stale-reads.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { isUndisturbed, statedNanos } from '../cluster/first-disruption.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { partitionPoint } from '../../binary-search.ts';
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

export const FRESH_TIMELINES: Guarantee = {
  name: 'fresh-timelines',
  promise: 'While there is no fault, tweets and deletions reach the timelines of followers within a stated time.',
  anomalies: {
    'late-tweet': 'A timeline lacked a tweet for longer than the bound, although there was no fault.',
    'late-deletion': 'A timeline showed a deleted tweet for longer than the bound, although there was no fault.',
  },
  check: checkFreshTimelines,
};

/** The tweets of an author in the order of their invocations, the highest id up to each, and their sorted ends. */
interface Written {
  readonly tweets: readonly Tweeted[];
  readonly highest: readonly bigint[];
  readonly ends: readonly number[];
}

/** An author for one user: the user's follows and unfollows, and the first block by either, which holds for ever. */
interface Source extends Written {
  readonly decisions: { readonly operation: Invocation }[];
  block?: Invocation;
}

/** By user and author. Users are their own sources, without decisions. */
function readSources(history: History): ReadonlyMap<string, ReadonlyMap<string, Source>> {
  const written = new Map<string, Written>();
  const sources = new Map<string, Map<string, Source>>();
  const sourceOf = (user: string, author: string): Source => {
    const own = sources.get(user) ?? new Map<string, Source>();
    const source = own.get(author) ?? { tweets: [], highest: [], ends: [], ...written.get(author), decisions: [] };
    sources.set(user, own.set(author, source));
    return source;
  };
  for (const [author, tweets] of groupBy(readTweets(history).values(), (tweet) => tweet.author)) {
    let most = 0n;
    const highest = tweets.map(({ id = 0n }) => (most = id > most ? id : most));
    written.set(author, { tweets, highest, ends: tweets.map(endOf).sort((a, b) => a - b) });
    sourceOf(author, author);
  }
  for (const operation of history.of('follow', 'unfollow', 'block').filter(({ outcome }) => outcome !== 'fail')) {
    const { user, author } = fieldsOf(operation.invoke, '{ user, author }');
    const source = sourceOf(String(user), String(author));
    if (operation.invoke.f !== 'block') source.decisions.push({ operation });
    else for (const each of [source, sourceOf(String(author), String(user))]) each.block ??= operation;
  }
  return sources;
}

function sourcesOf(history: History, { user }: ShownTimeline): readonly Source[] {
  return [...(history.view(readSources).get(user)?.values() ?? [])];
}

/** Whether the user followed an author throughout a read, by a decision that the read must know. */
function isFollowed({ decisions, block }: Source, read: Invocation, isDue: (update: Invocation) => boolean): boolean {
  if (block !== undefined && mayPrecede(block, read)) return false;
  for (let nth = countPreceding(decisions, read) - 1; decisions[nth]?.operation.invoke.f === 'follow'; nth--)
    if (isDue(decisions[nth]!.operation)) return true;
  return false;
}

function isKept(history: History, { text }: Tweeted, read: Invocation): boolean {
  const deletion = history.view(readDeletions).get(text);
  return deletion === undefined || !mayPrecede(deletion, read);
}

/**
 * Judges the timelines that were read when there had been no fault for `staleMicros`: they must reflect what was
 * acknowledged before that. A timeline costs its length for each pair of authors whom its user has followed.
 */
function checkFreshTimelines(history: History): Verdict {
  const bound = statedNanos(history, 'staleMicros');
  const isCalm = isUndisturbed(history, bound);
  const findings = new Findings();
  let owed = 0;
  for (const timeline of readTimelines(history).filter(({ operation }) => isCalm(operation))) {
    const read = timeline.operation;
    const isDue = (update: Invocation): boolean =>
      update.outcome === 'ok' && resultOf(update).time < read.invoke.time - bound;
    const report = (kind: string, update: Invocation): void =>
      findings.add(kind, () => ({
        message: `${describeInvocation(read)} misses ${describeInvocation(update)}, after more than ${bound / 1e9} s without a fault.`,
        operations: indicesOf(update, read),
      }));
    const shown = new Set(timeline.tweets.map(([text]) => text));
    for (const text of shown) {
      const deletion = history.view(readDeletions).get(text);
      if (deletion !== undefined && isDue(deletion)) report('late-deletion', deletion);
    }
    for (const { text, operation } of undisplaced(history, timeline, isDue)) {
      owed++;
      if (!shown.has(text)) report('late-tweet', operation);
    }
  }
  return verdictOf(findings.all(), { owed }, owed === 0 ? 'no timeline was owed a tweet in a calm time' : undefined);
}

/** The due tweets for which a timeline has room, even if all that are not certainly older come first. */
function undisplaced(
  history: History,
  timeline: ShownTimeline,
  isDue: (update: Invocation) => boolean,
): readonly Tweeted[] {
  const { length, idBoundNanos } = history.view(readTerms);
  const read = timeline.operation;
  const sources = sourcesOf(history, timeline);
  const begun = sources.reduce((sum, { tweets }) => sum + countPreceding(tweets, read), 0);
  const olderThan = ({ operation: { invoke } }: Tweeted): number =>
    sources.reduce(
      (sum, { ends }) => sum + partitionPoint(0, ends.length, (nth) => ends[nth]! < invoke.time - idBoundNanos),
      0,
    );
  const owed: Tweeted[] = [];
  for (const { tweets } of sources.filter((source) => isFollowed(source, read, isDue)))
    for (let nth = countPreceding(tweets, read) - 1; nth >= 0; nth--) {
      const tweet = tweets[nth]!;
      if (begun > length && begun - olderThan(tweet) > length) break;
      if (isDue(tweet.operation) && isKept(history, tweet, read)) owed.push(tweet);
    }
  return owed;
}

/** A full timeline owes no tweet that is older than its last one, so the search goes back only so far, or to a miss. */
function measureStaleTimelines(history: History): Measure {
  const { length } = readTerms(history);
  let observed = 0;
  let of = 0;
  let example: string | undefined;
  for (const timeline of readTimelines(history)) {
    const read = timeline.operation;
    const oldest = timeline.tweets[length - 1]?.[1] ?? 0n;
    const shown = new Set(timeline.tweets.map(([text]) => text));
    const isDue = (update: Invocation): boolean => isAcknowledgedBefore(update, read);
    let isOwed = false;
    let missed: Tweeted | undefined;
    for (const { tweets, highest } of sourcesOf(history, timeline).filter((source) => isFollowed(source, read, isDue)))
      for (let nth = countPreceding(tweets, read) - 1; !missed && nth >= 0 && highest[nth]! >= oldest; nth--) {
        const tweet = tweets[nth]!;
        if (!isDue(tweet.operation) || (tweet.id ?? 0n) < oldest || !isKept(history, tweet, read)) continue;
        isOwed = true;
        if (!shown.has(tweet.text)) missed = tweet;
      }
    if (isOwed) of++;
    if (missed === undefined) continue;
    observed++;
    example ??= `${describeInvocation(read)} misses ${describeInvocation(missed.operation)}, acknowledged before it began`;
  }
  return { observed, of, example };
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
