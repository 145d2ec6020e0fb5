import type { Config } from './config.ts';
import type { Timeline, Tweet } from './messages.ts';
import type { SocialGraph } from './social-graph.ts';
import type { TweetStore } from './tweet-store.ts';
import type { Mechanisms } from './variants.ts';

/**
 * Home timelines in memory, one list per user. New tweets are copied into the lists of followers (fan-out on write); tweets of
 * authors with many followers are merged in from the store (fan-out on read). A list is created by its user's first follow or read.
 */
export class HomeTimelines {
  readonly #config: Config;
  readonly #mechanisms: Mechanisms;
  readonly #graph: SocialGraph;
  readonly #tweets: TweetStore;
  /** Texts by user. */
  readonly #lists = new Map<string, readonly string[]>();
  /** By user, the authors whose latest tweets the list lacks. */
  readonly #postponed = new Map<string, Set<string>>();

  constructor(config: Config, mechanisms: Mechanisms, graph: SocialGraph, tweets: TweetStore) {
    this.#config = config;
    this.#mechanisms = mechanisms;
    this.#graph = graph;
    this.#tweets = tweets;
  }

  /** Users whose lists receive copies of this author's tweets. */
  listedFollowersOf(author: string): readonly string[] {
    return this.#graph.followersOf(author).filter((user) => this.#lists.has(user));
  }

  copy({ author, text }: Tweet): void {
    for (const user of this.listedFollowersOf(author))
      this.#lists.set(user, this.#cut([...(this.#lists.get(user) ?? []), text]));
  }

  /** Defers a tweet's fan-out to each follower's next read, which fetches all such tweets of an author at once. */
  postpone({ author }: Tweet): void {
    for (const user of this.listedFollowersOf(author))
      this.#postponed.set(user, (this.#postponed.get(user) ?? new Set<string>()).add(author));
  }

  forgetAll(): void {
    this.#lists.clear();
  }

  /** Rebuilds the list of a user from the store. */
  renew(user: string): readonly string[] {
    const list = this.#cut(this.#textsOf(this.#graph.authorsFor(user), true));
    this.#lists.set(user, list);
    this.#postponed.delete(user);
    return list;
  }

  #fetchPostponed(user: string): void {
    const authors = this.#postponed.get(user);
    if (authors === undefined) return;
    const others = this.#tweets.lookUp(this.#lists.get(user) ?? []).filter(({ author }) => !authors.has(author));
    this.#lists.set(user, this.#cut([...others.map(({ text }) => text), ...this.#textsOf([...authors], true)]));
    this.#postponed.delete(user);
  }

  /** Number of authors whose tweets the user's next read must copy: all followed ones if there is no list, else the postponed ones. */
  authorsToFetch(user: string): number {
    if (this.#lists.has(user)) return this.#postponed.get(user)?.size ?? 0;
    return this.#graph.authorsFor(user).filter((author) => author !== user).length;
  }

  read(user: string): Timeline {
    this.#fetchPostponed(user);
    const authors = this.#lists.has(user) || this.#mechanisms.isRebuildMerged ? this.#graph.authorsFor(user) : [];
    const list = this.#lists.get(user) ?? this.renew(user);
    const isMerged = (author: string): boolean =>
      this.#mechanisms.isMergedByTweet || this.#graph.isCelebrity(author, this.#config.celebrityFollowers);
    const texts = this.#cut([...list, ...this.#textsOf(authors.filter(isMerged), false)]);
    const tweets = this.#tweets.lookUp(texts);
    const blocked = this.#graph.blockedFor(user).flatMap((author) => this.#tweets.of(author));
    return {
      tweets: tweets.map(({ author, text, id }) => ({ author, text, id })),
      gone: [...this.#tweets.deleted, ...blocked.map(({ text }) => text)],
    };
  }

  #textsOf(authors: readonly string[], isFannedOut: boolean): readonly string[] {
    const texts: string[] = [];
    for (const author of authors)
      for (const tweet of this.#tweets.of(author)) if (tweet.isFannedOut === isFannedOut) texts.push(tweet.text);
    return texts;
  }

  /** The newest tweets of a list, without duplicates. */
  #cut(texts: readonly string[]): readonly string[] {
    const distinct = this.#mechanisms.isEachOnce ? [...new Set(texts)] : texts;
    const tweets = this.#tweets.lookUp(distinct);
    const newest = tweets.sort(this.#mechanisms.newestFirst).slice(0, this.#config.timelineLength);
    return newest.map(({ text }) => text);
  }
}
