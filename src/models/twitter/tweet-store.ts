import { isLaterId, type Tweet } from './messages.ts';
import type { Mechanisms } from './variants.ts';

/** All tweets by text. Deletions are permanent, even if they arrive before their tweet. */
export class TweetStore {
  readonly #mechanisms: Mechanisms;
  readonly #tweets = new Map<string, Tweet>();
  readonly #byAuthor = new Map<string, Set<string>>();
  readonly #deleted = new Set<string>();

  constructor(mechanisms: Mechanisms) {
    this.#mechanisms = mechanisms;
  }

  get deleted(): ReadonlySet<string> {
    return this.#deleted;
  }

  /** Adds a tweet. If two servers accepted the same text because the app retried, the lower id wins. */
  add(tweet: Tweet): void {
    const held = this.#tweets.get(tweet.text);
    if (held !== undefined && !isLaterId(held.id, tweet.id)) return;
    this.#tweets.set(tweet.text, tweet);
    this.#byAuthor.set(tweet.author, (this.#byAuthor.get(tweet.author) ?? new Set()).add(tweet.text));
  }

  delete(text: string): void {
    if (this.#mechanisms.hasTombstones) this.#deleted.add(text);
    else this.#tweets.delete(text);
  }

  /** Undefined if the tweet is unknown or deleted. */
  get(text: string): Tweet | undefined {
    return this.#deleted.has(text) ? undefined : this.#tweets.get(text);
  }

  /** The tweets with these texts, without unknown and deleted ones. */
  lookUp(texts: readonly string[]): Tweet[] {
    return texts.map((text) => this.get(text)).filter((tweet) => tweet !== undefined);
  }

  /** Tweets of an author, without deleted ones. */
  of(author: string): readonly Tweet[] {
    return this.lookUp([...(this.#byAuthor.get(author) ?? [])]);
  }
}
