import { BroadcastLog } from 'capcheck/unstable/parts';
import type { Task, VariantDefinition } from 'capcheck/unstable/simulation';
import { Device, type Shown } from './clients/device.ts';
import { HomeTimelines } from './servers/home-timelines.ts';
import { IdWorker, WorkerLease } from './servers/id-worker.ts';
import type { Change, Timeline, Tweet } from './servers/messages.ts';
import { TwitterServer } from './servers/server.ts';
import { TweetStore } from './servers/tweet-store.ts';

export const VARIANTS: readonly VariantDefinition[] = [
  {
    name: 'no-clock-guard',
    bug: 'The id generator continues after its clock has moved backwards.',
    anomaly: 'two tweets with the same id',
    guarantee: 'time-ordered-ids',
    preset: 'leap-second',
    overrides: [
      class extends IdWorker {
        protected override isBehindLastId(): boolean {
          return false;
        }
      },
    ],
  },
  {
    name: 'guard-in-memory',
    bug: 'A restarted id generator does not remember its last id, as in Snowflake.',
    anomaly: 'two tweets with the same id',
    guarantee: 'time-ordered-ids',
    preset: 'leap-restarts-2012',
    overrides: [
      class extends TwitterServer {
        protected override recoverLastId(): undefined {}
      },
    ],
  },
  {
    name: 'unwatched-lease',
    bug: 'An id generator keeps using its worker id after its lease has expired and the id has been reassigned.',
    anomaly: 'two workers with the same worker id, and two tweets with the same id',
    guarantee: 'time-ordered-ids',
    preset: 'lost-lease-2010',
    overrides: [
      class extends WorkerLease {
        override get number(): number | undefined {
          return this.lease?.number;
        }

        protected override endOfGrant(from: number): number {
          return from + this.micros;
        }
      },
    ],
  },
  {
    name: 'acknowledged-before-synced',
    bug: 'A server acknowledges a tweet that is not yet on its disk.',
    anomaly: 'lost tweet',
    guarantee: 'complete-timelines',
    preset: 'chaos-monkey',
    overrides: [
      class extends BroadcastLog<Change> {
        protected override assertSynced(): void {}

        protected override *persist(): Task<void> {}
      },
    ],
  },
  {
    name: 'celebrity-by-now',
    bug: "Whether a tweet is merged on read depends on the author's current follower count, not on the count when it was posted.",
    anomaly: 'tweets vanish when their author loses followers',
    guarantee: 'complete-timelines',
    preset: 'none',
    overrides: [
      class extends HomeTimelines {
        protected override merge(user: string, authors: readonly string[]): readonly string[] {
          const famous = authors.filter((name) => this.graph.isCelebrity(name, this.config.celebrityFollowers));
          return super.merge(user, famous);
        }
      },
    ],
  },
  {
    name: 'unfollowed-stay',
    bug: 'A timeline keeps the tweets of an author who is no longer followed.',
    anomaly: 'a timeline shows tweets from an unfollowed author',
    guarantee: 'complete-timelines',
    preset: 'none',
    overrides: [
      class extends TwitterServer {
        protected override store(change: Change): void {
          if (change.type === 'follow' && !change.isFollowing) this.graph.follow(change);
          else super.store(change);
        }
      },
    ],
  },
  {
    name: 'no-tombstones',
    bug: 'A server forgets deletions and gets deleted tweets back from other servers.',
    anomaly: 'a deleted tweet comes back',
    guarantee: 'complete-timelines',
    preset: 'everything',
    overrides: [
      class extends TweetStore {
        override delete(id: string): void {
          this.tweets.delete(id);
        }
      },
    ],
  },
  {
    name: 'copied-again',
    bug: 'A tweet that is fanned out to a timeline again appears twice.',
    anomaly: 'a tweet appears twice in a timeline',
    guarantee: 'orderly-timelines',
    preset: 'latency-monkey',
    overrides: [
      class extends HomeTimelines {
        protected override cut(ids: readonly string[]): readonly string[] {
          return this.newest(ids);
        }
      },
    ],
  },
  {
    name: 'ids-as-numbers',
    bug: 'Ids are compared as JavaScript numbers, which cannot distinguish adjacent integers above 2^53.',
    anomaly: 'tweets in the wrong order',
    guarantee: 'orderly-timelines',
    preset: 'none',
    overrides: [
      class extends HomeTimelines {
        protected override sort(tweets: Tweet[]): readonly Tweet[] {
          return tweets.sort((a, b) => Number(b.id) - Number(a.id));
        }
      },
      class extends Device {
        protected override sort(tweets: Shown[]): readonly Shown[] {
          return tweets.sort((a, b) => Number(b.id) - Number(a.id));
        }
      },
    ],
  },
  {
    name: 'unbounded-fan-out',
    bug: 'A server fans out every tweet regardless of its backlog, and does so again when an acknowledgement is late.',
    anomaly: 'metastable failure: the fan-out backlog outlives its trigger',
    guarantee: 'goodput-recovery',
    preset: 'world-cup-2014',
    overrides: [
      class extends TwitterServer {
        protected override copyOrPostpone(tweets: readonly Tweet[], micros: number): Task<void> {
          return this.copy(tweets, micros);
        }
      },
    ],
  },
  {
    name: 'forgetful-app',
    bug: "An app shows only the server's response, without the tweets that it has just posted.",
    anomaly: 'users miss their own tweets',
    guarantee: 'read-your-tweets',
    preset: 'split-brain',
    overrides: [
      class extends Device {
        protected override show(news: readonly Shown[]): void {
          this.tweets = [];
          super.show(news);
        }
      },
    ],
  },
  {
    name: 'deletions-forgotten',
    bug: 'An app forgets which tweets were deleted when it switches to another server.',
    anomaly: 'a deleted tweet comes back',
    guarantee: 'no-reappearing-tweet',
    preset: 'gameday',
    overrides: [
      class extends Device {
        override refresh(timeline: Timeline): readonly Shown[] {
          this.gone.clear();
          return super.refresh(timeline);
        }
      },
    ],
  },
  {
    name: 'rebuilt-without-celebrities',
    bug: "A read that rebuilds a lost timeline returns it without merging in celebrities' tweets.",
    anomaly: "celebrities' tweets are missing after a restart",
    guarantee: 'complete-timelines',
    preset: 'chaos-monkey',
    overrides: [
      class extends HomeTimelines {
        protected override merge(user: string, authors: readonly string[]): readonly string[] {
          return this.lists.has(user) ? super.merge(user, authors) : this.renew(user);
        }
      },
    ],
  },
];
