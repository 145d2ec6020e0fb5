import type { Block, Follow } from './messages.ts';

/**
 * The follows and blocks between users. A user's latest follow or unfollow wins, regardless of the order in which they
 * arrive.
 */
export class SocialGraph {
  readonly #authors = new Map<string, Map<string, Follow>>();
  readonly #blocked = new Map<string, Set<string>>();

  /** Records a follow or unfollow. Returns false if it is a duplicate or outdated. */
  follow(decision: Follow): boolean {
    const authors = this.#authors.get(decision.user) ?? new Map<string, Follow>();
    this.#authors.set(decision.user, authors);
    if ((authors.get(decision.author)?.version ?? -1) >= decision.version) return false;
    authors.set(decision.author, decision);
    return true;
  }

  block({ user, blocked }: Block): void {
    for (const [one, other] of [[user, blocked] as const, [blocked, user] as const])
      this.#blocked.set(one, (this.#blocked.get(one) ?? new Set()).add(other));
  }

  /** Users who have blocked, or are blocked by, a user. */
  blockedFor(user: string): readonly string[] {
    return [...(this.#blocked.get(user) ?? [])];
  }

  /** Users who see the tweets of an author, including the author. */
  followersOf(author: string): readonly string[] {
    const followers = [...this.#authors.keys()].filter((user) => user !== author && this.#isFollowing(user, author));
    return [author, ...followers];
  }

  isCelebrity(author: string, followers: number): boolean {
    return this.followersOf(author).length > followers;
  }

  /** Authors whose tweets a user sees, including the user. */
  authorsFor(user: string): readonly string[] {
    const authors = [...(this.#authors.get(user)?.keys() ?? [])];
    return [user, ...authors.filter((author) => this.#isFollowing(user, author))];
  }

  #isFollowing(user: string, author: string): boolean {
    const isBlocked = this.#blocked.get(user)?.has(author) === true;
    return this.#authors.get(user)?.get(author)?.isFollowing === true && !isBlocked;
  }
}
