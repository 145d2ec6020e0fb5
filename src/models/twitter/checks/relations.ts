import { fieldsOf, type History, type Invocation } from 'capcheck/unstable/checkers';

/**
 * Whether a user follows an author once all follows, unfollows and blocks have reached every server. The relation is
 * `unknown` if it depends on an operation with an unknown outcome.
 */
export type Relation = 'follows' | 'stranger' | 'unknown';

/** The follow and block relations between users at some position of a history. */
export class Relations {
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
