import { Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import type { Context } from './context.ts';
import { MEMBERS } from './membership.ts';
import type { Entry, News, RingChangeOrder, Status, Transfer } from './messages.ts';
import { STORE } from './replica.ts';

/**
 * Joining and leaving the ring. A joining server first copies its future key ranges from every member, and then becomes
 * a member. A leaving server changes its status first; handoff then moves its keys.
 */
export class RingChange extends Component<Context> {
  /**
   * Joins whenever this server's status is `joining`: after an order, after a restart, or after peers restored a lost
   * status.
   */
  *run(): Task<void> {
    for (;;) {
      if (this.membership.status === 'joining') yield* this.#takeOver();
      yield* this.host.sleep(this.config.handoffMicros);
    }
  }

  /**
   * Executes an operator's order, unless this or a later one was already received. The number is recorded even if the
   * status is unchanged: after a disk fault, others may know a different one. Returns true once the status is durable
   * on W servers; undefined if too few confirm in time.
   */
  *order({ kind, number }: RingChangeOrder): Task<true | undefined> {
    if (number > this.membership.order) this.membership.become(this.#statusAfter(kind), number);
    this.host.always(this.membership.order >= number, 'an acknowledged order is recorded', () => ({
      order: this.membership.order,
      number,
    }));
    return yield* this.#announce();
  }

  /** Executes an order that is given at the server's console. It has no number, because it can't arrive late. */
  *orderLocally(kind: RingChangeOrder['kind']): Task<true | undefined> {
    const status = this.#statusAfter(kind);
    if (status !== this.membership.status) this.membership.become(status);
    return yield* this.#announce();
  }

  /** Refuses to leave fewer than N members, as far as this server knows. */
  #statusAfter(kind: RingChangeOrder['kind']): Status {
    const { status } = this.membership;
    const isIn = status === 'member' || status === 'joining';
    if (kind === 'join') return isIn ? status : 'joining';
    if (!isIn) return status;
    if (this.#isSpare()) return 'leaving';
    this.host.observe('leave-refused', { members: this.membership.members() });
    return status;
  }

  /** Returns true once this server's status is durable on W servers, as for a write; undefined if too few confirm in time. */
  *#announce(): Task<true | undefined> {
    yield* this.host.sync(MEMBERS);
    const news: News = { kind: 'news', members: this.membership.entries() };
    const { writeQuorum, tryTimeoutMicros } = this.config;
    const isKept = (reply: boolean): boolean => reply;
    const reported = yield* this.host.quorum(this.membership.peers(), news, writeQuorum - 1, tryTimeoutMicros, isKept);
    return reported.isReached ? true : undefined;
  }

  /** Stores another server's new status. Returns false if this server knows of a later change than the sender itself. */
  *hear(from: string, { members }: News): Task<boolean> {
    this.membership.hear(members);
    this.host.assertDurableReply(MEMBERS);
    yield* this.host.sync(MEMBERS);
    return !members.some((member) => member.name === from && this.membership.isOutdated(member));
  }

  /** The entries that a joining server will own. */
  transferTo(joining: string): readonly Entry[] {
    const { store } = this.replica;
    return store.entries(this.membership.futureKeysOf(joining, store.keys()));
  }

  /** Whether enough other members remain to replicate every key. */
  #isSpare(): boolean {
    const others = this.membership.peers().filter((name) => this.membership.isMember(name));
    return others.length >= this.config.replicas;
  }

  *#takeOver(): Task<void> {
    const transfer: Transfer = { kind: 'transfer' };
    for (const peer of this.membership.peers().filter((name) => this.membership.isMember(name))) {
      let entries: readonly Entry[] | undefined;
      while (entries === undefined && this.membership.isMember(peer))
        entries = yield* this.host.call(peer, transfer, this.config.tryTimeoutMicros);
      this.host.sometimes('a range moved to a joining server', entries !== undefined && entries.length > 0);
      this.replica.store.absorb(entries ?? []);
    }
    yield* this.host.sync(STORE);
    if (this.membership.status !== 'joining') return;
    this.membership.become('member');
    yield* this.host.sync(MEMBERS);
    this.host.reachable('a server joined the ring');
  }
}
