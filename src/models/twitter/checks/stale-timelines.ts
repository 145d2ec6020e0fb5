import {
  boundedStaleness,
  countPreceding,
  type Entry,
  type EntryAccessor,
  fieldsOf,
  type Guarantee,
  type History,
  type Invocation,
  isAcknowledgedBefore,
  isUndisturbed,
  mayPrecede,
  type Measure,
  partitionPoint,
  resultOf,
  type Sentence,
  sentence,
  type StalenessOptions,
  staleReads,
  type Tradeoff,
  type VersionOptions,
  visibility,
} from 'capcheck/unstable/checkers';
import {
  endOf,
  type IdBound,
  readDeletions,
  readMaxLength,
  readTimelines,
  readTweets,
  type ShownTimeline,
  timelineOf,
  type Tweeted,
} from './timeline-history.ts';

/** The cost of acknowledging a tweet before its fan-out. */
export const STALE_TIMELINES: Tradeoff = {
  ...staleReads((history) => timelineOperations(history, (timeline) => newerThanLast(history, timeline))),
  name: 'stale-timelines',
  meaning: 'timelines that miss an acknowledged tweet of a followed author, out of all that should show one',
};

/** The cost of acknowledging a deletion before every server has it. */
export const RESURRECTED_TWEETS: Tradeoff = {
  name: 'resurrected-tweets',
  meaning: 'deleted tweets that a later timeline shows, out of all tweets with an acknowledged deletion',
  measure: measureResurrectedTweets,
};

export type FreshnessBounds = IdBound & {
  /** Maximum time from the acknowledgement of a tweet, deletion or follow until timelines reflect it. */
  readonly staleMicros: number;
};

export function freshTimelines(bounds: FreshnessBounds): Guarantee {
  return {
    ...boundedStaleness((history) => dueUpdates(history, bounds)),
    name: 'fresh-timelines',
    promise: 'In the absence of faults, tweets and deletions reach the timelines of followers within a fixed time.',
    parameters: bounds,
    anomalies: {
      'late-tweet': 'A timeline lacked a tweet for longer than the bound, although no server or link had failed.',
      'late-deletion':
        'A timeline showed a deleted tweet for longer than the bound, although no server or link had failed.',
    },
  };
}

/**
 * An author's tweets in invocation order. `highest` is the running maximum of their ids, and `ends` lists their
 * completion times in ascending order.
 */
interface Written {
  readonly tweets: readonly Tweeted[];
  readonly highest: readonly bigint[];
  readonly ends: readonly number[];
}

/**
 * An author as seen by one user: the user's follows and unfollows of the author, and the first block in either
 * direction. Blocks are permanent.
 */
interface Source extends Written {
  readonly decisions: { readonly operation: Invocation }[];
  block?: Invocation;
}

/**
 * Returns the sources of each user's timeline, keyed by user and then by author. Users are always a source for their
 * own timeline.
 */
function readSources(history: History): ReadonlyMap<string, ReadonlyMap<string, Source>> {
  const written = new Map<string, Written>();
  const sources = new Map<string, Map<string, Source>>();
  const sourceOf = (user: string, author: string): Source => {
    const own = sources.get(user) ?? new Map<string, Source>();
    const source = own.get(author) ?? { tweets: [], highest: [], ends: [], ...written.get(author), decisions: [] };
    sources.set(user, own.set(author, source));
    return source;
  };
  for (const [author, tweets] of Map.groupBy(readTweets(history).values(), (tweet) => tweet.author)) {
    let max = 0n;
    const highest = tweets.map(({ id = 0n }) => (max = id > max ? id : max));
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

/**
 * Whether the user followed the author for the whole read, through a follow that is old enough for the read to reflect
 * it.
 */
function isFollowed({ decisions, block }: Source, read: Invocation, isDue: (update: Invocation) => boolean): boolean {
  if (block !== undefined && mayPrecede(block, read)) return false;
  for (let i = countPreceding(decisions, read) - 1; decisions[i]?.operation.invoke.f === 'follow'; i--)
    if (isDue(decisions[i]!.operation)) return true;
  return false;
}

function isKept(history: History, { tag }: Tweeted, read: Invocation): boolean {
  const deletion = history.view(readDeletions).get(tag);
  return deletion === undefined || !mayPrecede(deletion, read);
}

/** @param updatesIn the visibility of the tweets and deletions that a timeline should reflect */
function timelineOperations(
  history: History,
  updatesIn: (timeline: ShownTimeline) => readonly Entry[],
): VersionOptions {
  const update: EntryAccessor = (_, operation) => visibility(operation);
  return {
    versioned: true,
    operations: {
      reads: { timeline: (_, read) => updatesIn(timelineOf(history, read)) },
      writes: { tweet: update, 'delete-tweet': update },
      ignore: ['follow', 'unfollow', 'block'],
    },
  };
}

/**
 * Builds the staleness checker's options. A timeline is checked only if no fault was active for `staleMicros` before
 * it. Each timeline takes O(length × followed authors²).
 */
function dueUpdates(history: History, { staleMicros, idBoundMicros }: FreshnessBounds): StalenessOptions {
  const isFaultFree = isUndisturbed(history, staleMicros * 1000);
  const updatesIn = (timeline: ShownTimeline): readonly Entry[] => {
    if (!isFaultFree(timeline.operation)) return [];
    const deadline = timeline.operation.invoke.time - staleMicros * 1000;
    const isDue = (follow: Invocation): boolean => follow.outcome === 'ok' && resultOf(follow).time < deadline;
    const shown = new Set(timeline.tweets.map(([tag]) => tag));
    return [
      ...[...shown]
        .flatMap((tag) => history.view(readDeletions).get(tag) ?? [])
        .map((deletion) => visibility(deletion, false)),
      ...undisplaced(history, timeline, isDue, idBoundMicros * 1000).map(({ tag, operation }) =>
        visibility(operation, shown.has(tag)),
      ),
    ];
  };
  return {
    ...timelineOperations(history, updatesIn),
    bound: { micros: staleMicros },
    kind: ({ missed }) => (missed.invoke.f === 'tweet' ? 'late-tweet' : 'late-deletion'),
  };
}

/** Returns the tweets that must fit in a timeline, even if every tweet that might be newer is placed above them. */
function undisplaced(
  history: History,
  timeline: ShownTimeline,
  isDue: (follow: Invocation) => boolean,
  idBoundNanos: number,
): readonly Tweeted[] {
  const length = history.view(readMaxLength);
  const read = timeline.operation;
  const sources = sourcesOf(history, timeline);
  const begun = sources.reduce((sum, { tweets }) => sum + countPreceding(tweets, read), 0);
  const olderThan = ({ operation: { invoke } }: Tweeted): number =>
    sources.reduce(
      (sum, { ends }) => sum + partitionPoint(0, ends.length, (i) => ends[i]! < invoke.time - idBoundNanos),
      0,
    );
  const expected: Tweeted[] = [];
  for (const { tweets } of sources.filter((source) => isFollowed(source, read, isDue)))
    for (let i = countPreceding(tweets, read) - 1; i >= 0; i--) {
      const tweet = tweets[i]!;
      if (begun > length && begun - olderThan(tweet) > length) break;
      if (isKept(history, tweet, read)) expected.push(tweet);
    }
  return expected;
}

/**
 * Searches backwards for a tweet that a timeline is missing. A full timeline need not show tweets older than its last
 * entry, so the search stops there.
 */
function newerThanLast(history: History, timeline: ShownTimeline): readonly Entry[] {
  const read = timeline.operation;
  const oldest = timeline.tweets[history.view(readMaxLength) - 1]?.[1] ?? 0n;
  const shown = new Set(timeline.tweets.map(([tag]) => tag));
  const isDue = (update: Invocation): boolean => isAcknowledgedBefore(update, read);
  let seen: Tweeted | undefined;
  for (const { tweets, highest } of sourcesOf(history, timeline).filter((source) => isFollowed(source, read, isDue)))
    for (let i = countPreceding(tweets, read) - 1; i >= 0 && highest[i]! >= oldest; i--) {
      const tweet = tweets[i]!;
      if (!isDue(tweet.operation) || (tweet.id ?? 0n) < oldest || !isKept(history, tweet, read)) continue;
      if (!shown.has(tweet.tag)) return [visibility(tweet.operation, false)];
      seen = tweet;
    }
  return seen === undefined ? [] : [visibility(seen.operation)];
}

function measureResurrectedTweets(history: History): Measure {
  const lastShown = new Map<string, Invocation>();
  for (const { tweets, operation } of readTimelines(history)) for (const [tag] of tweets) lastShown.set(tag, operation);
  const deleted = Map.groupBy(
    history.of('delete-tweet').filter(({ outcome }) => outcome === 'ok'),
    ({ invoke }) => String(fieldsOf(invoke, '{ user, tag }')['tag']),
  );
  let observed = 0;
  let example: Sentence | undefined;
  for (const [tag, deletions] of deleted) {
    const read = lastShown.get(tag);
    if (read === undefined || !deletions.some((deletion) => isAcknowledgedBefore(deletion, read))) continue;
    observed++;
    example ??= sentence`${read} shows ${tag}, whose deletion was acknowledged before the read began`;
  }
  return { observed, of: deleted.size, example };
}
