import type { Host } from 'capcheck/unstable/simulation';
import type { Tweet } from './messages.ts';

/** All tweets by id. Deletions are permanent, even if they arrive before their tweet. */
export class TweetStore {
  readonly #host: Host;
  protected readonly tweets: Map<string, Tweet> = new Map();
  readonly #byAuthor = new Map<string, Set<string>>();
  readonly #deleted = new Set<string>();

  constructor(host: Host) {
    this.#host = host;
  }

  /** Adds a tweet. If the app's retries reached several servers, the first copy to arrive is kept. */
  add(tweet: Tweet): void {
    const held = this.tweets.get(tweet.id);
    if (held !== undefined) {
      const isSame = held.author === tweet.author && held.text === tweet.text && held.tag === tweet.tag;
      return this.#host.always(isSame, 'an id belongs to one tweet', () => ({ held, tweet }));
    }
    this.tweets.set(tweet.id, tweet);
    this.#byAuthor.set(tweet.author, (this.#byAuthor.get(tweet.author) ?? new Set()).add(tweet.id));
  }

  delete(id: string): void {
    this.#deleted.add(id);
  }

  isDeleted(id: string): boolean {
    return this.#deleted.has(id);
  }

  /** Undefined if the tweet is unknown or deleted. */
  get(id: string): Tweet | undefined {
    return this.#deleted.has(id) ? undefined : this.tweets.get(id);
  }

  /** The tweets with these ids, without unknown and deleted ones. */
  lookUp(ids: readonly string[]): Tweet[] {
    return ids.map((id) => this.get(id)).filter((tweet) => tweet !== undefined);
  }

  /** Tweets of an author, without deleted ones. */
  of(author: string): readonly Tweet[] {
    return this.lookUp([...(this.#byAuthor.get(author) ?? [])]);
  }
}
