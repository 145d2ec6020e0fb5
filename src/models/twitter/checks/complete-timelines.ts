import {
  acknowledgedAt,
  fieldsOf,
  finalInvocations,
  finalPhaseStart,
  Findings,
  type Guarantee,
  type History,
  type Invocation,
  reachesCore,
  sentence,
  type Verdict,
} from 'capcheck/unstable/checkers';
import { readMaxLength, readTweets, type ShownTimeline, timelineOf, type Tweeted } from './timeline-history.ts';

/**
 * Whether a user follows an author once all follows, unfollows and blocks have reached every server. The relation is
 * `unknown` if it depends on an operation with an unknown outcome.
 */
type Relation = 'follows' | 'stranger' | 'unknown';

/**
 * Final timelines must be complete. The generic checkers do not model follows or the length limit, so they would miss
 * the `unfollowed-stay` variant.
 */
export const COMPLETE_TIMELINES: Guarantee = {
  name: 'complete-timelines',
  property: { name: 'convergence', also: 'converged-values', of: 'timelines' },
  promise:
    'Once the system has recovered, a timeline shows the newest tweets of the authors that its user follows, and nothing else.',
  evidence: 'black-box',
  anomalies: {
    'missing-tweet': "An acknowledged tweet is missing from a follower's timeline.",
    'stranger-in-timeline': 'A timeline shows a tweet by an author who is not followed or is blocked.',
    'deleted-tweet': 'A timeline shows a tweet that its author had deleted.',
  },
  check,
};

/**
 * Checks that each final timeline contains every acknowledged tweet by the authors that the user definitely follows, up
 * to the length limit. Any tweet with a higher or unknown id, even a deleted tweet, may have pushed a tweet out.
 * After sorting, each timeline takes O(length × followed authors).
 */
function check(history: History): Verdict {
  const start = finalPhaseStart(history) ?? Infinity;
  const hasReached = reachesCore(history);
  const timelines = finalInvocations(history, 'timeline')
    .filter((reading) => reading.outcome === 'ok' && hasReached(reading))
    .map((reading) => timelineOf(history, reading));
  const comparison = new FinalTimelines(history, start);
  for (const timeline of timelines) comparison.compare(timeline);
  const { findings, expected } = comparison;
  const exercised = { finalTimelines: timelines.length, expected };
  return findings.verdict(exercised, expected === 0 ? 'no final timeline was expected to contain a tweet' : undefined);
}

class FinalTimelines {
  readonly findings = new Findings();
  expected = 0;
  readonly #length: number;
  readonly #relations: Relations;
  readonly #tweets: ReadonlyMap<string, Tweeted>;
  /** The tweets of each author, the highest id first. */
  readonly #written: ReadonlyMap<string, readonly Tweeted[]>;
  readonly #deletions = new Map<string, Invocation>();
  readonly #hasReached: (operation: Invocation) => boolean;
  readonly #isSure: (operation: Invocation) => boolean;

  constructor(history: History, start: number) {
    this.#hasReached = reachesCore(history);
    this.#isSure = (operation) => acknowledgedAt(operation) < start && this.#hasReached(operation);
    this.#length = readMaxLength(history);
    this.#relations = new Relations(history, this.#isSure);
    this.#tweets = readTweets(history);
    this.#written = Map.groupBy([...this.#tweets.values()].sort(highestFirst), ({ author }) => author);
    for (const deletion of history.of('delete-tweet')) {
      const tag = String(fieldsOf(deletion.invoke, '{ user, tag }')['tag']);
      const earlier = this.#deletions.get(tag);
      if (deletion.outcome !== 'fail' && (earlier === undefined || !this.#isSure(earlier)))
        this.#deletions.set(tag, deletion);
    }
  }

  compare(timeline: ShownTimeline): void {
    const { user, tweets, operation } = timeline;
    const shown = new Set(tweets.map(([tag]) => tag));
    for (const tag of shown) this.#checkShown(timeline, tag);
    for (const tweet of this.#expectedIn(timeline)) {
      this.expected++;
      if (shown.has(tweet.tag)) continue;
      this.findings.add(
        'missing-tweet',
        () =>
          sentence`${operation} missed ${tweet.operation}, although that tweet was acknowledged and ${user} follows ${tweet.author}.`,
      );
    }
  }

  #checkShown({ user, operation }: ShownTimeline, tag: string): void {
    const tweet = this.#tweets.get(tag);
    // Skip tweets that the recovered servers may never have received. A server can't tell an app to remove a tweet that
    // it does not know.
    const author = tweet !== undefined && this.#hasReached(tweet.operation) ? tweet.author : undefined;
    if (author !== undefined && this.#relations.between(user, author) === 'stranger')
      this.findings.add(
        'stranger-in-timeline',
        () =>
          sentence`${operation} shows ${tag} by ${author}, although ${user} does not follow that author, or one of them has blocked the other.`,
      );
    const deletion = this.#deletions.get(tag);
    if (deletion !== undefined && this.#isSure(deletion))
      this.findings.add(
        'deleted-tweet',
        () => sentence`${operation} still shows ${tag} after recovery, although ${deletion} was acknowledged.`,
      );
  }

  #expectedIn({ user, tweets }: ShownTimeline): readonly Tweeted[] {
    const followed = this.#relations
      .authorsOf(user)
      .flatMap((author) => this.#written.get(author)?.slice(0, this.#length) ?? []);
    const shown = tweets.flatMap(([tag]) => this.#tweets.get(tag) ?? []);
    return [...new Set([...followed, ...shown])]
      .sort(highestFirst)
      .slice(0, this.#length)
      .reverse()
      .filter(
        ({ tag, author, operation }) =>
          this.#isSure(operation) && !this.#deletions.has(tag) && this.#relations.between(user, author) === 'follows',
      );
  }
}

/** Sorts tweets by descending id. Tweets with an unknown id come first. */
function highestFirst({ id: a }: Tweeted, { id: b }: Tweeted): number {
  if (a === b) return 0;
  return a === undefined || (b !== undefined && a > b) ? -1 : 1;
}

/** The follow and block relations between users at some position of a history. */
class Relations {
  readonly #isSure: (decision: Invocation) => boolean;
  /**
   * The relation for each (user, author) pair. If an operation's outcome is unknown, the previous relation may still
   * apply.
   */
  readonly #follows = new Map<string, Relation>();
  readonly #blocks = new Map<string, Relation>();
  readonly #authors = new Map<string, Set<string>>();

  /** @param isSure whether a follow, unfollow or block has definitely reached every server */
  constructor(history: History, isSure: (decision: Invocation) => boolean) {
    this.#isSure = isSure;
    for (const decision of history.of('follow', 'unfollow', 'block')) this.#decide(decision);
  }

  between(user: string, author: string): Relation {
    if (user === author) return 'follows';
    const pair = keyOf(user, author);
    const block = this.#blocks.get(pair);
    const follow = this.#follows.get(pair) ?? 'stranger';
    return block === undefined || follow === 'stranger' ? follow : block;
  }

  /** The authors that a user may be following. */
  authorsOf(user: string): readonly string[] {
    return [...(this.#authors.get(user) ?? [user])].filter((author) => this.between(user, author) !== 'stranger');
  }

  #decide(decision: Invocation): void {
    if (decision.outcome === 'fail') return;
    const { user, author } = fieldsOf(decision.invoke, '{ user, author }');
    const pair = keyOf(String(user), String(author));
    const isSure = this.#isSure(decision);
    if (decision.invoke.f === 'block') {
      const relation = isSure ? 'stranger' : 'unknown';
      for (const each of [pair, keyOf(String(author), String(user))])
        if (this.#blocks.get(each) !== 'stranger') this.#blocks.set(each, relation);
      return;
    }
    const authors = this.#authors.get(String(user)) ?? new Set([String(user)]);
    this.#authors.set(String(user), authors.add(String(author)));
    const decided = decision.invoke.f === 'follow' ? 'follows' : 'stranger';
    const isChanged = decided !== (this.#follows.get(pair) ?? 'stranger');
    if (isSure) this.#follows.set(pair, decided);
    else if (isChanged) this.#follows.set(pair, 'unknown');
  }
}

function keyOf(user: string, author: string): string {
  return JSON.stringify([user, author]);
}
