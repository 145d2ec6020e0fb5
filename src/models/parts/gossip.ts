/**
 * A membership entry. Only the member itself creates new ones: `order` is the number of the last order that it received
 * from its operator, `changes` counts its changes of status, `generation` its starts, `heartbeat` its gossip rounds. Of
 * two entries, the one with the higher (order, changes, generation, heartbeat) is newer (van Renesse et al., "A
 * gossip-style failure detection service", 1998). So a member whose disk was rolled back to an older status learns the
 * newer one from others, instead of overruling them, unless it has received a newer order since. Plain data.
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

/** Whether an entry has a later status than another one of the same member. */
export function hasLaterStatus(a: Member<string>, b: Member<string>): boolean {
  return a.order !== b.order ? a.order > b.order : a.changes > b.changes;
}

function isNewer(a: Member<string>, b: Member<string>): boolean {
  if (a.order !== b.order || a.changes !== b.changes) return hasLaterStatus(a, b);
  return a.generation !== b.generation ? a.generation > b.generation : a.heartbeat > b.heartbeat;
}

/**
 * Suspects a node that did not answer a request in time and has sent nothing since, or whose entry gossip has not
 * renewed for `timeoutRounds` rounds. Counts rounds instead of reading a clock, which may jump. Suspicion is local and
 * only avoids timeouts; correctness does not depend on it.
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

  /** Called for a message from the node itself. */
  heardFrom(name: string): void {
    this.#silent.delete(name);
    this.#lastNews.set(name, this.#round);
  }

  /** Called when gossip delivered a newer entry of the node. */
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
