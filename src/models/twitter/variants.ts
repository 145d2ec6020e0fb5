import { newestFirst, type Tweet } from './messages.ts';
import type { Variant } from '../system.ts';

/** The steps that the claim rests on. Each variant gets one wrong. */
export interface Mechanisms {
  /** Whether a worker generates no ids while its clock is behind its last id. */
  readonly hasClockGuard: boolean;
  /** Whether the worker's last id survives a restart. */
  readonly isGuardDurable: boolean;
  /** Whether a server stops generating ids when its lease expires. */
  readonly isLeaseWatched: boolean;
  /** Whether a change is synced to disk before it is acknowledged or replicated. */
  readonly isSyncedFirst: boolean;
  /** Whether repeated copies of a tweet appear only once in a timeline. */
  readonly isEachOnce: boolean;
  /** Whether reads merge every tweet that was not copied, even if its author is no longer a celebrity. */
  readonly isMergedByTweet: boolean;
  readonly isUnfollowApplied: boolean;
  /** Whether deletions leave tombstones. */
  readonly hasTombstones: boolean;
  /** Whether an overloaded server rebuilds timelines on read instead of copying tweets. */
  readonly isFanOutAdaptive: boolean;
  /** Order of a timeline. */
  newestFirst(a: Pick<Tweet, 'id'>, b: Pick<Tweet, 'id'>): number;
  /** Whether an app keeps the tweets that it has shown. */
  readonly isShownKept: boolean;
  /** Whether an app remembers deleted tweets. */
  readonly isGoneKept: boolean;
  /** Whether the read that rebuilds a lost timeline merges the tweets of celebrities, too. */
  readonly isRebuildMerged: boolean;
}

const CORRECT: Mechanisms = {
  hasClockGuard: true,
  isGuardDurable: true,
  isLeaseWatched: true,
  isSyncedFirst: true,
  isEachOnce: true,
  isMergedByTweet: true,
  isUnfollowApplied: true,
  hasTombstones: true,
  isFanOutAdaptive: true,
  newestFirst,
  isShownKept: true,
  isGoneKept: true,
  isRebuildMerged: true,
};

interface TwitterVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly TwitterVariant[] = [
  {
    name: 'no-clock-guard',
    mistake: 'A generator of ids continues when its clock has moved backwards.',
    anomaly: 'two tweets with the same id',
    guarantee: 'time-ordered-ids',
    preset: 'leap-second',
    mechanisms: { hasClockGuard: false },
  },
  {
    name: 'guard-in-memory',
    mistake: 'A restarted generator of ids does not know its last id, as in Snowflake itself.',
    anomaly: 'two tweets with the same id',
    guarantee: 'time-ordered-ids',
    preset: 'leap-restarts-2012',
    mechanisms: { isGuardDurable: false },
  },
  {
    name: 'unwatched-lease',
    mistake:
      'A generator of ids goes on using its worker number after its lease has expired and another one has got the number.',
    anomaly: 'two workers with one number, and two tweets with the same id',
    guarantee: 'time-ordered-ids',
    preset: 'lost-lease-2010',
    mechanisms: { isLeaseWatched: false },
  },
  {
    name: 'acknowledged-before-synced',
    mistake: 'A server acknowledges a tweet that is not yet on its disk.',
    anomaly: 'lost tweet',
    guarantee: 'complete-timelines',
    preset: 'chaos-monkey',
    mechanisms: { isSyncedFirst: false },
  },
  {
    name: 'celebrity-by-now',
    mistake:
      'Whether a tweet is merged at reading depends on the number of followers now, not on that when it was written.',
    anomaly: 'tweets vanish when their author loses followers',
    guarantee: 'complete-timelines',
    preset: 'none',
    mechanisms: { isMergedByTweet: false },
  },
  {
    name: 'unfollowed-stay',
    mistake: 'A timeline keeps the tweets of somebody who is not followed any more.',
    anomaly: 'a stranger in the timeline',
    guarantee: 'complete-timelines',
    preset: 'none',
    mechanisms: { isUnfollowApplied: false },
  },
  {
    name: 'no-tombstones',
    mistake: 'A server forgets deletions, and gets deleted tweets back from other servers.',
    anomaly: 'a deleted tweet comes back',
    guarantee: 'complete-timelines',
    preset: 'everything',
    mechanisms: { hasTombstones: false },
  },
  {
    name: 'copied-again',
    mistake: 'A tweet that is copied into a timeline again is there twice.',
    anomaly: 'a tweet twice in a timeline',
    guarantee: 'orderly-timelines',
    preset: 'latency-monkey',
    mechanisms: { isEachOnce: false },
  },
  {
    name: 'ids-as-numbers',
    mistake: 'Ids are compared as JavaScript numbers, which can’t tell neighbours apart beyond 2^53.',
    anomaly: 'tweets in the wrong order',
    guarantee: 'orderly-timelines',
    preset: 'none',
    mechanisms: { newestFirst: (a, b) => Number(b.id) - Number(a.id) },
  },
  {
    name: 'unbounded-fan-out',
    mistake:
      'A server copies every tweet into all timelines however long its backlog is, and again when an acknowledgement is late.',
    anomaly: 'metastable failure: the backlog of copies outlives what had caused it',
    guarantee: 'goodput-recovery',
    preset: 'world-cup-2014',
    mechanisms: { isFanOutAdaptive: false },
  },
  {
    name: 'forgetful-app',
    mistake: 'An app shows only what the server answers, without the tweets that it has just sent.',
    anomaly: 'users miss their own tweets',
    guarantee: 'read-your-tweets',
    preset: 'split-brain',
    mechanisms: { isShownKept: false },
  },
  {
    name: 'deletions-forgotten',
    mistake: 'An app forgets which tweets were deleted when another server answers.',
    anomaly: 'a deleted tweet comes back',
    guarantee: 'no-reappearing-tweet',
    preset: 'gameday',
    mechanisms: { isGoneKept: false },
  },
  {
    name: 'rebuilt-without-celebrities',
    mistake: 'A read that has to rebuild a lost timeline returns it without merging the tweets of celebrities.',
    anomaly: 'after a restart, tweets of celebrities are missing',
    guarantee: 'complete-timelines',
    preset: 'chaos-monkey',
    mechanisms: { isRebuildMerged: false },
  },
];

export const TWITTER_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
