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
   * Runs the join procedure whenever this server's status is `joining`. That status can come from an operator command,
   * from the disk after a restart, or from peers after a disk loss.
   */
  *run(): Task<void> {
    for (;;) {
      if (this.membership.status === 'joining') yield* this.#takeOver();
      yield* this.host.sleep(this.config.handoffMicros);
    }
  }

  /**
   * Executes an operator's command, unless it is a duplicate or outdated. The command's number is recorded even if the
   * status does not change, because after a disk fault peers may remember a different status.
   * Returns true once the status is durable on W servers, or undefined if too few confirm in time.
   */
  *order({ kind, number }: RingChangeOrder): Task<true | undefined> {
    if (number > this.membership.order) this.membership.become(this.#statusAfter(kind), number);
    this.host.always(this.membership.order >= number, 'an acknowledged order is recorded', () => ({
      order: this.membership.order,
      number,
    }));
    return yield* this.#announce();
  }

  /**
   * Executes a command entered at the server's own console. It needs no sequence number, because it cannot arrive late.
   */
  *orderLocally(kind: RingChangeOrder['kind']): Task<true | undefined> {
    const status = this.#statusAfter(kind);
    if (status !== this.membership.status) this.membership.become(status);
    return yield* this.#announce();
  }

  /**
   * Returns this server's status after a join or leave command. The server refuses to leave if, as far as it knows,
   * fewer than N members would remain.
   */
  #statusAfter(kind: RingChangeOrder['kind']): Status {
    const { status } = this.membership;
    const isIn = status === 'member' || status === 'joining';
    if (kind === 'join') return isIn ? status : 'joining';
    if (!isIn) return status;
    if (this.#isSpare()) return 'leaving';
    this.host.observe('leave-refused', { members: this.membership.members() });
    return status;
  }

  /**
   * Announces this server's status. Returns true once W servers have stored it durably, or undefined if too few confirm
   * in time.
   */
  *#announce(): Task<true | undefined> {
    yield* this.host.sync(MEMBERS);
    const news: News = { kind: 'news', members: this.membership.entries() };
    const { writeQuorum, tryTimeoutMicros } = this.config;
    const isKept = (reply: boolean): boolean => reply;
    const reported = yield* this.host.quorum(this.membership.peers(), news, writeQuorum - 1, tryTimeoutMicros, isKept);
    return reported.isReached ? true : undefined;
  }

  /** Stores the sender's new status. Returns false if this server already knows a newer status for the sender. */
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
