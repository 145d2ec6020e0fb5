import { Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import type { Context } from './context.ts';
import { MEMBERS } from './membership.ts';
import type { Gossip } from './messages.ts';

/**
 * Spreads membership information. In each round, the server gossips with one reachable peer, and with one peer that
 * appears to be down, in case it has recovered.
 */
export class Gossiper extends Component<Context> {
  /** For each suspected peer, the number of consecutive rounds in which it was suspected. */
  #suspicions = new Map<string, number>();

  /**
   * The number of peers that have been suspected for more than `timeoutRounds` rounds. Brief suspicions are not
   * counted, because a single slow message can cause them.
   */
  get lastingSuspicions(): number {
    return [...this.#suspicions.values()].filter((rounds) => rounds > this.config.timeoutRounds).length;
  }

  /**
   * Gossips forever. Syncs the membership log first, because an empty log after a power loss would look like a lost
   * disk.
   */
  *run(): Task<void> {
    yield* this.host.sync(MEMBERS);
    for (;;) {
      yield* this.host.sleep(this.config.gossipMicros);
      this.membership.beat();
      const peers = this.membership.peers();
      this.#gossipWithOneOf(peers.filter((name) => this.membership.isReachable(name)));
      const suspected = peers.filter((name) => !this.membership.isReachable(name));
      this.#gossipWithOneOf(suspected);
      this.#suspicions = new Map(suspected.map((name) => [name, (this.#suspicions.get(name) ?? 0) + 1]));
    }
  }

  receive(from: string, gossip: Gossip): void {
    this.membership.hear(gossip.members);
    if (gossip.wantsAnswer) this.#gossipWith(from, false);
  }

  #gossipWithOneOf(names: readonly string[]): void {
    const name = names[this.host.randomBelow(names.length)];
    if (name !== undefined) this.#gossipWith(name, true);
  }

  #gossipWith(name: string, wantsAnswer: boolean): void {
    const gossip: Gossip = { kind: 'gossip', members: this.membership.entries(), wantsAnswer };
    this.host.send(name, gossip);
  }
}
