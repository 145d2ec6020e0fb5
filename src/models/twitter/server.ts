import { BroadcastLog, Processor } from 'capcheck/parts';
import type { Host, Program, Request, Task } from 'capcheck/simulation';
import { type Config, COPYING_MICROS, READ_MICROS } from './config.ts';
import { HomeTimelines } from './home-timelines.ts';
import { IdWorker } from './id-worker.ts';
import {
  type Change,
  type Feed,
  newestFirst,
  type Post,
  type PostReply,
  type Read,
  type Timeline,
  type Tweet,
  type TwitterMessage,
} from './messages.ts';
import { SocialGraph } from './social-graph.ts';
import { TweetStore } from './tweet-store.ts';
import type { Mechanisms } from './variants.ts';
import { WorkerLease } from './worker-lease.ts';

/** Accepts tweets and other changes from any app, replicates them to all other servers, and serves timelines. */
export class TwitterServer implements Program {
  readonly #host: Host<TwitterMessage>;
  readonly #config: Config;
  readonly #mechanisms: Mechanisms;
  readonly #others: readonly string[];
  readonly #lease: WorkerLease;
  readonly #ids: IdWorker;
  readonly #graph = new SocialGraph();
  readonly #tweets: TweetStore;
  readonly #timelines: HomeTimelines;
  readonly #log: BroadcastLog<Change>;
  readonly #processor: Processor;
  /** Tweets with ids by text, so that a retry does not create a second tweet. */
  readonly #posted = new Map<string, Tweet>();
  #copyingMicros = 0;

  constructor(host: Host<TwitterMessage>, servers: readonly string[], config: Config, mechanisms: Mechanisms) {
    this.#host = host;
    this.#config = config;
    this.#mechanisms = mechanisms;
    this.#others = servers.filter((name) => name !== host.name);
    this.#tweets = new TweetStore(mechanisms);
    this.#timelines = new HomeTimelines(config, mechanisms, this.#graph, this.#tweets);
    this.#processor = new Processor(host);
    this.#log = new BroadcastLog<Change>(host, {
      name: 'changes',
      isSyncedFirst: mechanisms.isSyncedFirst,
      hasOutbox: true,
      feed: (server, changes, micros) => host.call(server, { kind: 'feed', changes }, micros),
      mark: 'twitter: a server rebuilt its state after a restart',
    });
    for (const change of this.#log.entries) this.#store(change);
    // Timelines built during replay are incomplete; drop them.
    this.#timelines.forgetAll();
    const [lastTweet] = this.#log.entries.filter((change) => change.type === 'tweet').sort(newestFirst);
    this.#lease = new WorkerLease(host, servers, config.leaseMicros, mechanisms);
    this.#ids = new IdWorker(host, this.#lease, lastTweet?.id, mechanisms);
  }

  start(): void {
    if (this.#host.restarts === 0) this.#host.observe('timeline-terms', { length: this.#config.timelineLength });
    this.#host.spawn('keep a worker number', this.#lease.keep());
    for (const name of this.#others) this.#host.spawn(`relay to ${name}`, this.#log.relay(name));
  }

  receive(request: Request<TwitterMessage>): void {
    const { kind, message } = request;
    switch (kind) {
      case 'post':
        return this.#host.serve(request, this.#post(message));
      case 'edit':
        return this.#host.serve(request, this.#accept(message.change));
      case 'read':
        return this.#host.serve(request, this.#read(message));
      case 'feed':
        return this.#host.serve(request, this.#follow(message));
      case 'claim':
        return this.#host.serve(request, this.#lease.grant(message, request.from));
    }
  }

  *#post({ author, text }: Post): Task<PostReply> {
    const tweet = this.#posted.get(text) ?? this.#tweets.get(text) ?? this.#write(author, text);
    if (tweet === undefined) return { status: 'refused', why: 'no tweet id available' };
    this.#posted.set(text, tweet);
    yield* this.#accept({ type: 'tweet', ...tweet });
    return { status: 'posted', id: tweet.id };
  }

  /**
   * Creates a tweet. Fan-out on write or on read is decided here once, since the author's number of followers can
   * change later.
   */
  #write(author: string, text: string): Tweet | undefined {
    const id = this.#ids.next();
    const isFannedOut = !this.#graph.isCelebrity(author, this.#config.celebrityFollowers);
    this.#host.sometimes('twitter: a tweet is merged into timelines on read', !isFannedOut);
    return id === undefined ? undefined : { author, text, id, isFannedOut };
  }

  /** Replies as soon as the change is durable. Timelines are updated later. */
  *#accept(change: Change): Task<true> {
    yield* this.#log.add(change);
    this.#store(change);
    this.#host.spawn('fan out', this.#fanOut([change]));
    return true;
  }

  *#read({ user }: Read): Task<Timeline> {
    yield* this.#processor.work(READ_MICROS);
    const authors = this.#timelines.authorsToFetch(user);
    const timeline = this.#timelines.read(user);
    if (authors > 0) yield* this.#processor.work(authors * this.#config.copyMicros);
    return timeline;
  }

  /** Replies when all timelines are updated. Without a reply, the sender repeats the changes. */
  *#follow({ changes }: Feed): Task<number> {
    for (const change of changes) this.#store(change);
    yield* this.#fanOut(changes);
    return this.#host.restarts;
  }

  #store(change: Change): void {
    switch (change.type) {
      case 'tweet':
        return this.#tweets.add(change);
      case 'delete':
        return this.#tweets.delete(change.text);
      case 'follow':
        if (!this.#graph.follow(change)) return;
        if (change.isFollowing || this.#mechanisms.isUnfollowApplied) this.#timelines.renew(change.user);
        return;
      case 'block':
        this.#graph.block(change);
        for (const user of [change.user, change.blocked]) this.#timelines.renew(user);
    }
  }

  /** Copies tweets into the timelines of followers, or defers that to their next reads if it would take too long. */
  *#fanOut(changes: readonly Change[]): Task<void> {
    const tweets = changes.filter((change) => change.type === 'tweet').filter(({ isFannedOut }) => isFannedOut);
    const users = tweets.flatMap(({ author }) => this.#timelines.listedFollowersOf(author));
    if (users.length === 0) return;
    const micros = users.length * this.#config.copyMicros;
    const isTooMuch = this.#copyingMicros + micros > COPYING_MICROS;
    this.#host.sometimes('twitter: fan-out is deferred to the next reads', isTooMuch);
    if (isTooMuch && this.#mechanisms.isFanOutAdaptive) {
      for (const tweet of tweets) this.#timelines.postpone(tweet);
      return;
    }
    this.#copyingMicros += micros;
    yield* this.#processor.work(micros);
    this.#copyingMicros -= micros;
    for (const tweet of tweets) this.#timelines.copy(tweet);
  }
}
