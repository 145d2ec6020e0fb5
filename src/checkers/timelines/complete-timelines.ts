import { Relations } from './relations.ts';
import {
  endOf,
  readTerms,
  readTweets,
  type ShownTimeline,
  timelineOf,
  type TimelineTerms,
  type Tweeted,
} from './timeline-history.ts';
import { reachesCore } from '../cluster/in-core.ts';
import { finalInvocations, finalPhaseStart } from '../cluster/final-phase.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { groupBy } from '../../group-by.ts';
import type { History, Invocation } from '../../history/history.ts';

export const COMPLETE_TIMELINES: Guarantee = {
  name: 'complete-timelines',
  promise:
    'Once faults are over and the system has had time to recover, a timeline shows the newest tweets of everybody whom its user follows, and nothing else.',
  anomalies: {
    'missing-tweet': 'A tweet that had been acknowledged is not in the timeline of somebody who follows its author.',
    'stranger-in-timeline': 'A timeline shows a tweet of somebody whom its user does not follow, or who is blocked.',
    'deleted-tweet': 'A timeline shows a tweet that its author had deleted.',
  },
  check: checkCompleteTimelines,
};

/**
 * Compares each final timeline with the tweets that it must contain: every acknowledged tweet of the authors whom the
 * user certainly follows, up to the timeline's length. A tweet may have been displaced by any tweet that is not
 * certainly older. After the tweets are sorted, a timeline costs its length for each followed author.
 */
export function checkCompleteTimelines(history: History): Verdict {
  const start = finalPhaseStart(history) ?? Infinity;
  const hasReached = reachesCore(history);
  const timelines = finalInvocations(history, 'timeline')
    .filter((reading) => reading.outcome === 'ok' && hasReached(reading))
    .map(timelineOf);
  const judge = new FinalTimelines(history, start);
  for (const timeline of timelines) judge.compare(timeline);
  const { findings, owed } = judge;
  const exercised = { finalTimelines: timelines.length, owed };
  return verdictOf(findings.all(), exercised, owed === 0 ? 'nobody who read in the end was owed a tweet' : undefined);
}

class FinalTimelines {
  readonly findings = new Findings();
  owed = 0;
  readonly #terms: TimelineTerms;
  readonly #relations: Relations;
  readonly #tweets: ReadonlyMap<string, Tweeted>;
  /** The tweets of each author, the last to complete first. */
  readonly #written: ReadonlyMap<string, readonly Tweeted[]>;
  readonly #deletions = new Map<string, Invocation>();
  readonly #hasReached: (operation: Invocation) => boolean;
  readonly #isSure: (operation: Invocation) => boolean;

  constructor(history: History, start: number) {
    const hasReached = reachesCore(history);
    this.#hasReached = hasReached;
    this.#terms = readTerms(history);
    this.#relations = new Relations(history, start);
    this.#tweets = readTweets(history);
    this.#written = groupBy([...this.#tweets.values()].sort(lastFirst), ({ author }) => author);
    this.#isSure = (operation) =>
      operation.outcome === 'ok' && (operation.completion?.index ?? Infinity) < start && hasReached(operation);
    for (const deletion of history.of('delete-tweet')) {
      const text = String(fieldsOf(deletion.invoke, '{ user, text }')['text']);
      const earlier = this.#deletions.get(text);
      if (deletion.outcome !== 'fail' && (earlier === undefined || !this.#isSure(earlier)))
        this.#deletions.set(text, deletion);
    }
  }

  compare(timeline: ShownTimeline): void {
    const { user, tweets, operation } = timeline;
    const shown = new Set(tweets.map(([text]) => text));
    for (const text of shown) this.#judgeShown(timeline, text);
    for (const tweet of this.#owedTo(user)) {
      this.owed++;
      if (shown.has(tweet.text)) continue;
      this.findings.add('missing-tweet', () => ({
        message: `${user} follows ${tweet.author}, but ${describeInvocation(operation)} does not show ${tweet.text}, which had been acknowledged (operation ${tweet.operation.completion?.index}).`,
        operations: indicesOf(tweet.operation, operation),
      }));
    }
  }

  #judgeShown({ user, operation }: ShownTimeline, text: string): void {
    const tweet = this.#tweets.get(text);
    // A server that never got the tweet can't take it away from an app that still shows it.
    const author = tweet !== undefined && this.#hasReached(tweet.operation) ? tweet.author : undefined;
    if (author !== undefined && this.#relations.between(user, author) === 'stranger')
      this.findings.add('stranger-in-timeline', () => ({
        message: `${describeInvocation(operation)} shows ${text} of ${author}, whom ${user} does not follow.`,
        operations: indicesOf(operation),
      }));
    const deletion = this.#deletions.get(text);
    if (deletion !== undefined && this.#isSure(deletion))
      this.findings.add('deleted-tweet', () => ({
        message: `${describeInvocation(operation)} shows ${text}, which ${describeInvocation(deletion)} had deleted.`,
        operations: indicesOf(deletion, operation),
      }));
  }

  #owedTo(user: string): readonly Tweeted[] {
    const { length, idBoundNanos } = this.#terms;
    const possible = this.#relations
      .authorsOf(user)
      .flatMap((author) => this.#written.get(author)?.slice(0, length + 1) ?? [])
      .sort(lastFirst);
    const rival = possible[length];
    return possible
      .slice(0, length)
      .reverse()
      .filter(({ text, author, operation }) => {
        if (
          !this.#isSure(operation) ||
          this.#deletions.has(text) ||
          this.#relations.between(user, author) !== 'follows'
        )
          return false;
        return rival === undefined || endOf(rival) < operation.invoke.time - idBoundNanos;
      });
  }
}

function lastFirst(a: Tweeted, b: Tweeted): number {
  return endOf(b) - endOf(a);
}
