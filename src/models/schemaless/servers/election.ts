import { Component, DurableLog } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import type { ClusterLog } from './cluster-log.ts';
import { REPLICATION_RETRY_MICROS, REPLICATION_TRY_MICROS, SILENCE_MICROS } from './config.ts';
import type { Fence, FenceReply, LogEnd, StorageMessage, Vote, VoteReply } from './messages.ts';

/** The durable state of a voter. */
interface VoterState {
  /** It accepts no records of earlier terms. */
  readonly term: number;
  /**
   * The most advanced log of the cluster after this server lost its disk, which stands in for the records that it had
   * acknowledged. Null until that is known.
   */
  readonly floor: LogEnd | null;
}

interface ElectionContext {
  readonly host: Host<StorageMessage>;
  readonly log: ClusterLog;
  readonly others: readonly string[];
  promoted(term: number): void;
  /** Called before this server accepts a later term. */
  deposed(): void;
}

const EMPTY: LogEnd = { term: 0, length: 0 };

/**
 * Failover. A follower that no longer hears its leader is promoted once so many servers have promised to reject the old
 * leader that it can't commit. They agree only if the follower has every record that they have.
 */
export class Election extends Component<ElectionContext> {
  /** The current leader, as far as this server knows. */
  leader: string | null = null;
  readonly #states = new DurableLog<VoterState>(this.host, 'terms');
  // An empty disk after a restart may be a replaced one.
  #state: VoterState = this.#states.entries.at(-1) ?? { term: 0, floor: this.host.restarts === 0 ? EMPTY : null };
  /** The highest term that this server has heard of or asked for. */
  #highest = this.term;
  #contacts = 0;

  get term(): number {
    return Math.max(this.#state.term, this.log.end.term);
  }

  /** False from the loss of the disk until this server may vote and follow again. */
  get isMember(): boolean {
    return this.#state.floor !== null;
  }

  /** Watches the leader. It counts timers, since clocks may jump or freeze. Never returns. */
  *run(): Task<void> {
    if (this.#states.entries.length === 0) yield* this.#save(this.#state);
    if (!this.isMember) yield* this.#rejoin();
    for (;;) {
      const contacts = this.#contacts;
      yield* this.host.sleep(SILENCE_MICROS + this.host.randomBelow(SILENCE_MICROS));
      while (contacts === this.#contacts && this.leader !== this.host.name) {
        this.leader = null;
        yield* this.#campaign();
        yield* this.host.sleep(REPLICATION_RETRY_MICROS + this.host.randomBelow(REPLICATION_TRY_MICROS));
      }
    }
  }

  /** Whether records of this leader and term may be appended. The term is durable by then. */
  *accept(leader: string, term: number): Task<boolean> {
    yield* this.advance(term);
    if (term < this.term) return false;
    this.host.always(this.#durableTerm >= term, 'a follower stores a term before its records', () => ({
      durableTerm: this.#durableTerm,
      term,
    }));
    const known = this.leader ?? leader;
    this.host.always(known === leader, 'a term has one leader', () => ({ term, leaders: [known, leader] }));
    this.leader = leader;
    this.#contacts++;
    return true;
  }

  /** Moves on to a term, unless this server is already there. Returns once its term is durable. */
  *advance(term: number): Task<void> {
    if (term <= this.term) return yield* this.#states.settle();
    this.deposed();
    this.leader = null;
    this.#highest = Math.max(this.#highest, term);
    yield* this.#save({ ...this.#state, term });
  }

  /** A server that still hears its leader refuses, so that one bad link causes no failover. */
  *vote({ term, end }: Vote): Task<VoteReply> {
    const isComplete = this.#isComplete(end);
    this.host.sometimes('schemaless: a lagging follower was refused promotion', this.leader === null && !isComplete);
    const isGranted = this.isMember && this.leader === null && term > this.term && isComplete;
    const own = this.log.end;
    this.host.sometimes(
      'schemaless: terms and lengths rank two logs differently',
      isBehind(end, own) !== end.length < own.length,
    );
    if (isGranted) {
      this.#contacts++;
      yield* this.advance(term);
      this.host.always(this.#durableTerm >= term, 'a vote is durable before it is sent', () => ({
        durableTerm: this.#durableTerm,
        term,
      }));
    }
    return { isGranted, term: this.term, end: own };
  }

  *fence({ term }: Fence): Task<FenceReply> {
    yield* this.advance(term);
    const { end } = this.log;
    yield* this.log.settle();
    return { highest: this.#highest, end };
  }

  get #durableTerm(): number {
    return this.#states.entries[this.#states.durable - 1]?.term ?? 0;
  }

  /** Whether a log has every committed record that this server has acknowledged. */
  #isComplete(end: LogEnd): boolean {
    return !isBehind(end, this.log.end) && !isBehind(end, this.#state.floor ?? EMPTY);
  }

  *#campaign(): Task<void> {
    const { end } = this.log;
    this.host.sometimes('schemaless: an incomplete server does not campaign', !this.#isComplete(end));
    if (!this.#isComplete(end)) return;
    const term = ++this.#highest;
    const contacts = this.#contacts;
    const need = (this.others.length + 1) >> 1;
    const isGranted = (reply: VoteReply): boolean => reply.isGranted;
    const vote: Vote = { kind: 'vote', term, end };
    const votes = yield* this.host.quorum(this.others, vote, need, REPLICATION_TRY_MICROS, isGranted);
    for (const { reply } of votes.rejected) this.#highest = Math.max(this.#highest, reply.term);
    this.host.sometimes(
      'schemaless: a winning candidate was overtaken',
      votes.isReached && (term <= this.term || contacts !== this.#contacts),
    );
    if (!votes.isReached || term <= this.term || contacts !== this.#contacts) return;
    for (const { reply } of votes.accepted) {
      const details = (): object => ({ term, end, voter: reply });
      this.host.always(!isBehind(end, reply.end), 'a promoted follower is not behind its voters', details);
      this.host.always(reply.term >= term, 'a voter has left the earlier terms', details);
    }
    const floor = this.#state.floor ?? EMPTY;
    this.host.always(!isBehind(end, floor), 'a promoted follower is not behind its lost disk', () => ({ end, floor }));
    this.host.reachable('schemaless: a follower was promoted');
    this.promoted(term);
  }

  /**
   * Recovers from the loss of the disk, and with it of this server's votes and acknowledgements. It ends every term in
   * which it may have taken part, and then learns how far the logs of those terms reach.
   */
  *#rejoin(): Task<void> {
    const term = 1 + Math.max(this.#highest, ...(yield* this.#fenceAll(0)).map(({ highest }) => highest));
    const ends = (yield* this.#fenceAll(term)).map(({ end }) => end);
    const floor = ends.reduce((best, end) => (isBehind(best, end) ? end : best), EMPTY);
    yield* this.advance(term);
    yield* this.#save({ ...this.#state, floor });
    this.host.reachable('schemaless: a server rejoined without its disk');
  }

  *#fenceAll(term: number): Task<readonly FenceReply[]> {
    const fence: Fence = { kind: 'fence', term };
    for (;;) {
      const all = yield* this.host.quorum(this.others, fence, this.others.length, REPLICATION_TRY_MICROS, () => true);
      if (all.isReached) return all.accepted.map(({ reply }) => reply);
    }
  }

  *#save(state: VoterState): Task<void> {
    this.#state = state;
    this.host.assertNextWriteDurable();
    this.#states.append(state);
    yield* this.#states.settle();
  }
}

function isBehind(end: LogEnd, other: LogEnd): boolean {
  return end.term === other.term ? end.length < other.length : end.term < other.term;
}
