import { newestFirst, type Timeline } from '../servers/messages.ts';

export type Shown = Timeline['tweets'][number];

/**
 * The app on one device. It remembers what it has shown, so that users see their own tweets immediately and removed
 * tweets never come back, whichever server responds: session guarantees must not depend on sticky servers (Bailis et
 * al., "Highly Available Transactions", VLDB 2013, section 5.1.3).
 */
export class Device {
  readonly #length: number;
  protected readonly gone: Set<string> = new Set();
  readonly #unfollowed = new Set<string>();
  readonly #blocked = new Set<string>();
  protected tweets: readonly Shown[] = [];

  /** @param length maximum number of tweets in a timeline */
  constructor(length: number) {
    this.#length = length;
  }

  /**
   * The ids of the tweets in the app's cache. They are sent with each read, so that the server can say which to remove.
   */
  get cached(): readonly string[] {
    return this.tweets.map(({ id }) => id);
  }

  wrote(tweet: Shown): void {
    this.show([tweet]);
  }

  deleted(id: string): void {
    this.gone.add(id);
  }

  followed(author: string): void {
    this.#unfollowed.delete(author);
  }

  unfollowed(author: string): void {
    this.#unfollowed.add(author);
  }

  blocked(author: string): void {
    this.#blocked.add(author);
  }

  /** Applies a server's answer. Returns the timeline as shown to the user. */
  refresh({ tweets, gone }: Timeline): readonly Shown[] {
    for (const id of gone) this.gone.add(id);
    this.show(tweets);
    return this.tweets.slice(0, this.#length);
  }

  protected show(news: readonly Shown[]): void {
    const ids = new Set(news.map(({ id }) => id));
    const kept = this.tweets.filter(({ id }) => !ids.has(id));
    const visible = [...news, ...kept].filter((tweet) => this.#isVisible(tweet));
    this.tweets = this.sort(visible);
  }

  protected sort(tweets: Shown[]): readonly Shown[] {
    return tweets.sort(newestFirst);
  }

  #isVisible({ author, id }: Shown): boolean {
    return !this.gone.has(id) && !this.#unfollowed.has(author) && !this.#blocked.has(author);
  }
}
