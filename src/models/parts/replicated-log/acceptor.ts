import type { Host, Task } from 'capcheck/unstable/simulation';
import { Component } from '../component.ts';
import {
  type AcceptedEntry,
  type AcceptorRecord,
  type AcceptReply,
  type Ballot,
  type LogSnapshot,
  NO_BALLOT,
  type PrepareReply,
} from './messages.ts';
import type { IntervalClock } from '../true-time.ts';

/**
 * The Paxos acceptor for every slot of a log. It writes each promise and accepted command to disk before replying
 * (Lamport, "Paxos Made Simple", 2001, section 2.2).
 */
export class Acceptor {
  promised: Ballot = NO_BALLOT;
  readonly #host: Host;
  readonly #file: string;
  readonly #accepted = new Map<number, AcceptedEntry>();
  #snapshot: LogSnapshot | undefined = undefined;

  constructor(host: Host, group: string) {
    this.#host = host;
    this.#file = `paxos/${group}`;
    for (const record of host.read<AcceptorRecord>(this.#file)) this.recover(record);
  }

  assertDurableVote(): void {
    this.#host.assertNextWriteDurable();
  }

  /** Replays one record from disk after a restart. */
  protected recover(record: AcceptorRecord): void {
    this.promised = Math.max(this.promised, record.ballot);
    if (record.type === 'accept') this.#remember(record);
    if (record.type !== 'snapshot') return;
    const { slot, state, configuration, barrier } = record;
    this.#snapshot = { slot, state, configuration, barrier };
  }

  /**
   * Paxos phase 1: promises to reject lower ballots, and returns the commands accepted in `fromSlot` and later slots.
   */
  *prepare(ballot: Ballot, fromSlot: number): Task<PrepareReply> {
    if (ballot < this.promised) return { isOk: false, promised: this.promised };
    this.#promise(ballot);
    yield* this.persist({ type: 'promise', ballot });
    const accepted = [...this.#accepted.values()].filter((entry) => entry.slot >= fromSlot);
    return { isOk: true, accepted, truncatedBelow: this.#snapshot?.slot ?? 0 };
  }

  /** Phase 2: accepts a command in a slot unless a higher ballot was promised. */
  *accept(ballot: Ballot, slot: number, command: unknown): Task<AcceptReply> {
    if (ballot < this.promised) return { isOk: false, promised: this.promised };
    this.#promise(ballot);
    yield* this.persist({ type: 'accept', slot, ballot, command });
    return { isOk: true };
  }

  /**
   * Syncs a promise or an accepted command to disk. This must happen before the reply, because the proposer relies on
   * it.
   */
  protected *persist(record: AcceptorRecord): Task<void> {
    this.write(record);
    yield* this.#host.sync(this.#file);
  }

  /** Writes a record without waiting for the disk, which is enough for a command that is already chosen. */
  write(record: AcceptorRecord): void {
    this.#host.append(this.#file, record);
    if (record.type === 'accept') this.#remember(record);
    else this.#verifyDisk();
  }

  /** The last snapshot on disk. */
  get snapshot(): LogSnapshot | undefined {
    return this.#snapshot;
  }

  /** Replaces all entries below the snapshot's slot. Atomic: the disk always has either the entries or the snapshot. */
  truncate(snapshot: LogSnapshot): void {
    this.#host.always(snapshot.slot >= (this.#snapshot?.slot ?? 0), 'a snapshot never replaces a later one', () => ({
      slot: snapshot.slot,
      previousSlot: this.#snapshot?.slot,
    }));
    this.#snapshot = snapshot;
    for (const slot of [...this.#accepted.keys()]) if (slot < snapshot.slot) this.#accepted.delete(slot);
    const kept = [...this.#accepted.values()].map((entry): AcceptorRecord => ({ type: 'accept', ...entry }));
    this.#host.replace(this.#file, [{ type: 'snapshot', ballot: this.promised, ...snapshot }, ...kept]);
    this.#verifyDisk();
  }

  acceptedAt(slot: number): AcceptedEntry | undefined {
    return this.#accepted.get(slot);
  }

  /** Whether this acceptor has accepted a command under `ballot` in `slot` or any later slot. */
  hasAcceptedFrom(slot: number, ballot: Ballot): boolean {
    return [...this.#accepted.values()].some((entry) => entry.slot >= slot && entry.ballot === ballot);
  }

  #promise(ballot: Ballot): void {
    this.#host.always(ballot >= this.promised, 'a promise is never lowered', () => ({
      ballot,
      promised: this.promised,
    }));
    this.promised = ballot;
  }

  /**
   * Asserts that the state in memory matches the disk. The check reads the whole file, so it runs only during elections
   * and snapshots.
   */
  #verifyDisk(): void {
    const host = this.#host;
    const truncatedBelow = this.#snapshot?.slot ?? 0;
    const ballots = new Map<number, Ballot>();
    let promised = NO_BALLOT;
    for (const record of host.read<AcceptorRecord>(this.#file)) {
      if (record.type !== 'accept') promised = Math.max(promised, record.ballot);
      else ballots.set(record.slot, Math.max(ballots.get(record.slot) ?? NO_BALLOT, record.ballot));
      if (record.type === 'snapshot')
        host.always(record.slot === truncatedBelow, 'an acceptor knows its snapshot', () => ({
          slot: record.slot,
          truncatedBelow,
        }));
    }
    host.always(promised === this.promised, "an acceptor's promise is the highest one on its disk", () => ({
      promised,
      ownPromised: this.promised,
    }));
    host.always(
      ballots.size === this.#accepted.size &&
        [...ballots].every(([slot, ballot]) => this.#accepted.get(slot)?.ballot === ballot),
      "an acceptor's entries are those on its disk",
      () => ({ file: this.#file, slotsOnDisk: [...ballots.keys()], slotsInMemory: [...this.#accepted.keys()] }),
    );
  }

  #remember({ slot, ballot, command }: AcceptedEntry): void {
    const known = this.#accepted.get(slot);
    this.#host.sometimes(
      'log: an entry arrives below its accepted ballot',
      known !== undefined && known.ballot > ballot,
    );
    if (known === undefined || known.ballot <= ballot) this.#accepted.set(slot, { slot, ballot, command });
  }
}

/**
 * Tracks the lease votes that this replica has cast. The replica honours each vote until it has definitely expired,
 * allowing for clock uncertainty, so two leaders' leases never overlap (Corbett et al., "Spanner", OSDI 2012, section
 * 4.1.1 and appendix A).
 */
export class LeaseVotes extends Component<{
  host: Pick<Host, 'sometimes'>;
  clock: IntervalClock;
  leaseMicros: number;
  isRestart: boolean;
}> {
  #leader: string | undefined = undefined;
  /** Lease votes are not stored on disk, so a restarted replica waits until any vote it might have cast has expired. */
  #until = this.isRestart ? this.clock.now().latest + this.leaseMicros : 0;
  /**
   * When the votes for leaders other than `#leader` expire. This is tracked separately because a late message from a
   * former leader can change `#leader` while the new leader still relies on its votes.
   */
  #othersUntil = 0;

  /** Votes for a leader, for the duration of a lease from now. */
  give(leader: string): void {
    if (leader !== this.#leader) this.#othersUntil = this.#until;
    this.#leader = leader;
    this.#until = Math.max(this.#until, this.clock.now().latest + this.leaseMicros);
  }

  /** The time at which the latest vote expires. */
  get until(): number {
    return this.#until;
  }

  /**
   * Shortens the votes for `candidate` so that they expire at `until`. Only the candidate itself may do this, because
   * no other replica can know that no lease depends on the votes.
   */
  withdraw(candidate: string, until: number): void {
    if (candidate === this.#leader) this.#until = Math.max(until, this.#othersUntil);
  }

  /**
   * Whether this replica may vote for `candidate`, which requires that all its votes for other candidates have expired.
   */
  isFreeFor(candidate: string): boolean {
    const isFree = this.clock.now().earliest > (this.#leader === candidate ? this.#othersUntil : this.#until);
    this.host.sometimes('log: an earlier lease vote blocks the last leader', !isFree && this.#leader === candidate);
    this.host.sometimes('log: a restarted replica withholds its vote', !isFree && this.#leader === undefined);
    return isFree;
  }
}
