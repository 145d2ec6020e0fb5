/**
 * A member's entry in the gossiped membership table, as plain data. Only the member itself updates its entry.
 * - `order` is the number of the last command that the member received from its operator.
 * - `changes` counts the member's status changes, `generation` its starts, and `heartbeat` its gossip rounds.
 *
 * The entry with the higher (order, changes, generation, heartbeat) is newer (van Renesse et al., "A gossip-style
 * failure detection service", 1998). If a member's disk is rolled back, the member therefore learns its newer status
 * from its peers instead of overwriting that status, unless it has since received a newer operator command.
 */
export interface Member<S extends string> {
  readonly name: string;
  readonly order: number;
  readonly changes: number;
  readonly generation: number;
  readonly heartbeat: number;
  readonly status: S;
}

/** An entry that replaced an older one. */
interface News<S extends string> {
  readonly member: Member<S>;
  readonly before: Member<S> | undefined;
}

/** The newest known entry of each member. */
export class MemberTable<S extends string> {
  readonly #members = new Map<string, Member<S>>();

  constructor(members: readonly Member<S>[]) {
    this.merge(members);
  }

  get(name: string): Member<S> | undefined {
    return this.#members.get(name);
  }

  /** All entries, in the order in which members became known. */
  entries(): readonly Member<S>[] {
    return [...this.#members.values()];
  }

  /** Adopts newer entries, and returns them with the entries that they replaced. */
  merge(heard: readonly Member<S>[]): readonly News<S>[] {
    const news: News<S>[] = [];
    for (const member of heard) {
      const before = this.#members.get(member.name);
      if (before !== undefined && !isNewer(member, before)) continue;
      this.#members.set(member.name, member);
      news.push({ member, before });
    }
    return news;
  }
}

/** Whether entry `a` has a more recent status than entry `b`. Both must describe the same member. */
export function hasLaterStatus(a: Member<string>, b: Member<string>): boolean {
  return a.order !== b.order ? a.order > b.order : a.changes > b.changes;
}

function isNewer(a: Member<string>, b: Member<string>): boolean {
  if (a.order !== b.order || a.changes !== b.changes) return hasLaterStatus(a, b);
  return a.generation !== b.generation ? a.generation > b.generation : a.heartbeat > b.heartbeat;
}

/**
 * Tracks which nodes appear to be down. A node is suspected if a request to it timed out and it has sent nothing since,
 * or if gossip has brought no news of it for `timeoutRounds` rounds. Time is counted in rounds because clocks may jump.
 * Suspicion is local and serves only to avoid timeouts. Correctness does not depend on it.
 */
export class FailureDetector {
  readonly #timeoutRounds: number;
  readonly #lastNews = new Map<string, number>();
  readonly #silent = new Set<string>();
  #round = 0;

  constructor(timeoutRounds: number) {
    this.#timeoutRounds = timeoutRounds;
  }

  /** Called for each gossip round of this node. */
  tick(): void {
    this.#round++;
  }

  /** Called when a message arrives directly from the given node. */
  heardFrom(name: string): void {
    this.#silent.delete(name);
    this.#lastNews.set(name, this.#round);
  }

  /** Called when gossip delivers a newer membership entry for the given node. */
  heardOf(name: string): void {
    this.#lastNews.set(name, this.#round);
  }

  /** Called when the node did not answer in time. */
  missed(name: string): void {
    this.#silent.add(name);
  }

  isSuspected(name: string): boolean {
    return this.#silent.has(name) || this.#round - (this.#lastNews.get(name) ?? 0) > this.#timeoutRounds;
  }
}
