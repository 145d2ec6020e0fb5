import type { Host, Task } from 'capcheck/unstable/simulation';
import { type LockOwner, LockTable } from './lock-table.ts';
import { ABORTED, type Command, type PrepareCommand, type Write } from './tablet.ts';
import { Coordinator } from './coordinator.ts';
import type {
  AbsorbRequest,
  DecideRequest,
  DoneReply,
  LockedRead,
  OutcomeRequest,
  PrepareTransactionReply,
  PrepareTransactionRequest,
  ReadReply,
  ReadRequest,
  SpannerMessage,
} from './messages.ts';
import { Resharder } from './resharder.ts';
import type { Leader, LeadingReplica } from './leader.ts';

const LOCK_TIMEOUT_MICROS = 400_000;
const IDLE_MICROS = 1_500_000;
const HOUSEKEEPING_MICROS = 300_000;

const OTHER_KEYS: PrepareTransactionReply = { status: 'refused', why: 'other keys are prepared' };

/** Volatile state of a group's leader: locks, assigned timestamps, and running transactions. */
export class TransactionManager implements Leader {
  readonly replica: LeadingReplica;
  readonly host: Host<SpannerMessage>;
  readonly locks: LockTable;
  readonly #ballot: number;
  readonly coordinator: Coordinator;
  readonly resharder: Resharder;
  #lastAssigned: number;

  /** @param ballot ballot under which the replica leads */
  constructor(replica: LeadingReplica, ballot: number) {
    this.replica = replica;
    this.host = replica.environment.host;
    this.locks = new LockTable(this.host);
    this.#ballot = ballot;
    this.coordinator = new Coordinator(this);
    this.resharder = new Resharder({ manager: this, coordinator: this.coordinator });
    this.#lastAssigned = replica.timestampFloor;
    for (const { transaction, reads, writes } of replica.tablet.prepared.values())
      this.#restoreLocks(transaction, reads, writes);
  }

  start(): void {
    this.host.spawn(`housekeeping of ${this.replica.group}`, this.#cleanUp());
    this.resharder.start();
  }

  /** Identifies this leader's lock table. The name includes the ballot, so it changes with every election. */
  protected get lockTable(): string {
    return `${this.replica.group}/${this.#ballot}`;
  }

  /** Whether this manager's replica still leads and holds the lease. */
  get isServing(): boolean {
    return this.replica.serving === this;
  }

  /**
   * Assigns a commit or prepare timestamp. The result is higher than every timestamp assigned or closed so far, and at
   * least as high as the participants' `prepared` timestamps.
   */
  nextTimestamp(prepared: readonly number[] = []): number {
    this.host.always(this.isServing, 'only the holder of the lease assigns timestamps', () => ({
      group: this.replica.group,
    }));
    const above = Math.max(this.#lastAssigned, this.replica.timestampFloor);
    this.#lastAssigned = Math.max(this.startTimestamp(), above + 1, ...prepared);
    return this.#lastAssigned;
  }

  /** Implements Spanner's start rule (section 4.1.2): a new timestamp must not be earlier than the true time. */
  protected startTimestamp(): number {
    return this.replica.environment.clock.now().latest;
  }

  applied(command: Command): void {
    if (command.type === 'decide') this.locks.release(command.id);
  }

  *read({ key, transaction }: ReadRequest): Task<ReadReply> {
    if (!this.#accepts(key)) return { status: 'not-leading', leader: null };
    const { clock } = this.replica.environment;
    if (!(yield* this.locks.acquire(transaction, key, 'shared', LOCK_TIMEOUT_MICROS)))
      return { status: 'refused', why: 'lock not granted' };
    if (!this.isServing || !this.#accepts(key)) return { status: 'not-leading', leader: null };
    const value = this.replica.tablet.latest(key);
    const underLease = { group: this.replica.group, ballot: this.#ballot, at: clock.now().earliest };
    return { status: 'ok', value, lockTable: this.lockTable, underLease };
  }

  /**
   * Runs phase one of two-phase commit on a participant. A repeated request is refused if its keys differ from the
   * first request's, which can happen when a restarted coordinator has outdated routing information.
   */
  *prepare(request: PrepareTransactionRequest): Task<PrepareTransactionReply> {
    const { transaction, reads, writes, coordinator } = request;
    const { tablet } = this.replica;
    const known = tablet.prepared.get(transaction.id);
    if (known !== undefined) return isShareOf(known, request) ? preparedAt(known) : OTHER_KEYS;
    if (tablet.outcomes.has(transaction.id)) return { status: 'refused', why: 'transaction already ended' };

    // Take the locks, then protect the transaction so that older transactions can no longer abort it.
    const obstacle = yield* this.lockAll(transaction, reads, writes);
    if (obstacle !== undefined) return { status: 'refused', why: obstacle };
    if (!this.isServing) return { status: 'not-leading', leader: null };
    this.locks.protect(transaction.id);
    this.#verifyPreparedLocks();

    // Log the prepare record, so that the next leader can restore the locks.
    const timestamp = this.nextTimestamp();
    const isChosen = yield* this.replica.propose({
      type: 'prepare',
      transaction,
      timestamp,
      reads: reads.map(({ key }) => key),
      writes,
      coordinator,
    });
    if (!isChosen) return { status: 'not-leading', leader: null };
    const prepared = tablet.prepared.get(transaction.id);
    if (prepared !== undefined) return isShareOf(prepared, request) ? preparedAt(prepared) : OTHER_KEYS;
    this.locks.release(transaction.id);
    return { status: 'refused', why: 'transaction ended before it was prepared' };
  }

  /** Runs phase two of two-phase commit on a participant, by logging the coordinator's decision. */
  *decide({ id, timestamp }: Pick<DecideRequest, 'id' | 'timestamp'>): Task<DoneReply> {
    const prepared = this.replica.tablet.prepared.get(id);
    const isKnown = this.replica.tablet.outcomes.has(id);
    if (timestamp !== ABORTED && this.isServing) this.#verifyPrepared(id, prepared, isKnown);
    if (prepared === undefined) {
      if (isKnown || timestamp !== ABORTED) return { status: 'ok' };
      // A prepare record may be on its way into the log. The locks must then last until this decision follows it.
      this.locks.releaseUnlessProtected(id);
    }
    const isChosen = yield* this.replica.propose({ type: 'decide', id, timestamp });
    return isChosen ? { status: 'ok' } : { status: 'not-leading', leader: null };
  }

  *absorb({ from, handover }: AbsorbRequest): Task<DoneReply> {
    const { tablet } = this.replica;
    if (!tablet.hasAbsorbed(from) && !(yield* this.replica.propose({ type: 'absorb', from, handover })))
      return { status: 'not-leading', leader: null };
    return tablet.hasAbsorbed(from) ? { status: 'ok' } : { status: 'refused', why: 'groups are not adjacent' };
  }

  /**
   * Checks that the transaction still holds its read locks, and acquires its write locks. Returns the reason for
   * failure, or undefined on success.
   * Each read must also come from this lock table. Otherwise, a delayed duplicate of the read could have locked the key
   * here after the key was overwritten under another leader or in another group.
   */
  *lockAll(transaction: LockOwner, reads: readonly LockedRead[], writes: readonly Write[]): Task<string | undefined> {
    const readKeys = reads.map(({ key }) => key);
    if (reads.some(({ lockTable }) => lockTable !== this.lockTable) || !this.validateLocks(transaction, readKeys))
      return 'a read lock was lost';
    const keys = new Set(writes.map(({ key }) => key));
    for (const key of keys) {
      if (!this.#accepts(key)) return `key ${key} moved`;
      const isLocked = yield* this.locks.acquire(transaction, key, 'exclusive', LOCK_TIMEOUT_MICROS);
      if (!isLocked) return 'lock not granted';
    }
    const all = [...readKeys, ...keys];
    return all.every((key) => this.#accepts(key)) && this.validateLocks(transaction, all)
      ? undefined
      : 'a lock was lost';
  }

  /** Whether a transaction still holds its locks. It loses them if an older transaction aborts it. */
  protected validateLocks({ id }: LockOwner, keys: readonly string[]): boolean {
    return keys.every((key) => this.locks.holds(id, key));
  }

  #accepts(key: string): boolean {
    return this.replica.tablet.owns(key) && !this.resharder.isMoving(key);
  }

  #restoreLocks(transaction: LockOwner, reads: readonly string[], writes: readonly Write[]): void {
    for (const key of reads) this.locks.restore(transaction, key, 'shared');
    for (const { key } of writes) this.locks.restore(transaction, key, 'exclusive');
    this.locks.protect(transaction.id);
  }

  /**
   * Periodically aborts idle transactions, announces the group's placement, and asks the coordinator of each prepared
   * transaction for the outcome.
   */
  *#cleanUp(): Task<void> {
    while (this.replica.manager === this) {
      yield* this.host.sleep(HOUSEKEEPING_MICROS);
      this.locks.releaseIdle(IDLE_MICROS);
      this.replica.announcePlacement();
      for (const { transaction, coordinator } of this.replica.tablet.prepared.values())
        this.host.spawn(`resolve ${transaction.id}`, this.#resolve(transaction.id, coordinator));
    }
  }

  *#resolve(id: string, coordinator: string): Task<void> {
    const request: OutcomeRequest = { kind: 'outcome', group: coordinator, id };
    const reply = yield* this.coordinator.askLeaderOf(request, HOUSEKEEPING_MICROS);
    if (reply?.status !== 'ended' || !this.isServing) return;
    this.host.reachable('spanner: participant queries the coordinator for the outcome');
    yield* this.decide({ id, timestamp: reply.timestamp });
  }

  #verifyPreparedLocks(): void {
    for (const [id, { reads, writes }] of this.replica.tablet.prepared)
      this.host.always(this.locks.holdsAll(id, reads, writes), 'a prepared transaction keeps its locks', () => ({
        id,
      }));
  }

  #verifyPrepared(id: string, prepared: PrepareCommand | undefined, isKnown: boolean): void {
    this.host.always(
      prepared === undefined ? isKnown : this.locks.holdsAll(id, prepared.reads, prepared.writes),
      'a transaction commits only where it is prepared and still holds its locks',
      () => ({ prepared, id }),
    );
  }
}

function preparedAt({ timestamp }: PrepareCommand): PrepareTransactionReply {
  return { status: 'prepared', timestamp };
}

/** Whether a logged prepare is for the same keys as a request. */
function isShareOf(
  prepared: PrepareCommand,
  { reads, writes }: Pick<PrepareTransactionRequest, 'reads' | 'writes'>,
): boolean {
  const keysOf = (items: readonly { readonly key: string }[]): string => items.map(({ key }) => key).join();
  return prepared.reads.join() === keysOf(reads) && keysOf(prepared.writes) === keysOf(writes);
}
