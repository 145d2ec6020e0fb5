import { askLeader, Component, type Served, type UnderLease } from 'capcheck/unstable/parts';
import type { Host, MessageOf, ReplyTo, Task } from 'capcheck/unstable/simulation';
import type { LockOwner } from '../servers/lock-table.ts';
import type {
  CommitRequest,
  LeaderRequest,
  LocateRequest,
  LockedRead,
  OutcomeRequest,
  ReadRequest,
  SpannerMessage,
} from '../servers/messages.ts';
import { ABORTED, type Write } from '../servers/tablet.ts';

/** The outcome of a commit attempt. `aborted` means that the transaction definitely did not commit. */
export type Attempt =
  | { readonly type: 'committed'; readonly timestamp: number }
  | { readonly type: 'aborted'; readonly why: string }
  | { readonly type: 'unknown' };

interface TransactionContext {
  readonly host: Host<SpannerMessage>;
  readonly session: Session;
  readonly owner: LockOwner;
  readonly deadline: number;
}

/** One attempt at a read-write transaction: reads under locks, buffers writes, commits (OSDI 2012, section 4.2.1). */
export class Transaction extends Component<TransactionContext> {
  readonly #reads = new Map<string, LockedRead & { readonly value: unknown; readonly underLease: UnderLease }>();
  readonly #writes: Write[] = [];

  /** Reads a key, including this transaction's own writes. Undefined if the read was refused. */
  *read(key: string): Task<{ readonly value: unknown } | undefined> {
    if (!this.#reads.has(key)) {
      const request: ReadRequest = { kind: 'read', key, transaction: this.owner };
      const reply = yield* this.session.ask(key, request, this.deadline);
      if (reply?.status !== 'ok') return undefined;
      this.#reads.set(key, { key, ...reply });
    }
    let value = this.#reads.get(key)?.value;
    for (const write of this.#writes) if (write.key === key) value = written(value, write);
    return { value };
  }

  /** The leases under which the reads were answered. */
  get underLease(): readonly UnderLease[] {
    return [...this.#reads.values()].map(({ underLease }) => underLease);
  }

  write(write: Write): void {
    this.#writes.push(write);
  }

  /** Abandons the transaction before its commit. */
  release(): void {
    this.session.release(this.owner.id);
  }

  /**
   * Commits. Retries under the same id until the outcome is known or the deadline has passed.
   *
   * @param isCancelled whether the application cancels the call at once, so that a rollback races with the commit
   */
  *commit(isCancelled: boolean): Task<Attempt> {
    const [first] = this.#writes;
    if (first === undefined) throw new Error('a transaction without writes has nothing to commit');
    const group = yield* this.session.locate(first.key, this.deadline);
    if (group === undefined) return { type: 'aborted', why: 'no server knows the key' };
    const request: CommitRequest = {
      kind: 'commit',
      group,
      transaction: this.owner,
      reads: [...this.#reads.values()].map(({ key, lockTable }) => ({ key, lockTable })),
      writes: this.#writes,
    };
    const rollback = isCancelled ? this.host.spawn('roll back', this.#rollBack(group)) : undefined;
    const reply = yield* this.session.ask(group, request, this.deadline);
    if (rollback !== undefined && (yield* this.host.wait(rollback, Infinity, 'the rollback')) === true)
      return { type: 'aborted', why: 'rolled back' };
    if (reply === undefined) return { type: 'unknown' };
    if (reply.status === 'aborted') return { type: 'aborted', why: reply.why };
    this.host.reachable('spanner: transaction committed');
    return { type: 'committed', timestamp: reply.timestamp };
  }

  /** Returns whether the transaction is certainly aborted. */
  *#rollBack(group: string): Task<boolean> {
    const request: OutcomeRequest = { kind: 'outcome', group, id: this.owner.id };
    const reply = yield* this.session.ask(group, request, this.deadline);
    const isAborted = reply?.status === 'ended' && reply.timestamp === ABORTED;
    this.host.sometimes('spanner: rollback overtakes its commit', isAborted);
    return isAborted;
  }
}

function written(before: unknown, { kind, value }: Write): unknown {
  if (kind === 'set') return value;
  return [...(Array.isArray(before) ? before : []), value];
}

const CALL_TIMEOUT_MICROS = 450_000;
const PAUSE_MICROS = 15_000;

/** Routes a client's requests, and caches the last known leader of each group. */
export class Session {
  readonly #host: Host<SpannerMessage>;
  readonly #servers: readonly string[];
  readonly #leaders = new Map<string, string>();

  /** @param home the client's local server, which is tried first */
  constructor(host: Host<SpannerMessage>, servers: readonly string[], home: string) {
    this.#host = host;
    this.#servers = [home, ...servers.filter((server) => server !== home)];
  }

  /**
   * Sends a request to the leader responsible for `about`, which is a key or a group name. Returns undefined if no
   * leader answers before the deadline.
   */
  *ask<K extends LeaderRequest['kind']>(
    about: string,
    message: MessageOf<LeaderRequest, K>,
    deadline: number,
  ): Task<Served<ReplyTo<LeaderRequest, K>> | undefined> {
    const answer = yield* askLeader<LeaderRequest, K>(this.#host, message, {
      first: this.#leaders.get(about) ?? this.#servers[0] ?? '',
      servers: this.#servers,
      tryMicros: CALL_TIMEOUT_MICROS,
      pauseMicros: PAUSE_MICROS,
      deadline,
      onSilence: (server) => this.#forget(server),
    });
    if (answer !== undefined) this.#leaders.set(about, answer.leader);
    return answer?.reply;
  }

  /**
   * Removes an unresponsive server from the leader cache. Otherwise, a transaction would wait for the dead leader once
   * per key, and could run out of time.
   */
  #forget(silent: string): void {
    for (const [about, leader] of this.#leaders) if (leader === silent) this.#leaders.delete(about);
  }

  /** Looks up the group that owns a key. */
  *locate(key: string, deadline: number): Task<string | undefined> {
    const request: LocateRequest = { kind: 'locate', key };
    const reply = yield* this.ask(`location of ${key}`, request, deadline);
    if (reply?.leader !== undefined && reply.leader !== null) this.#leaders.set(reply.group, reply.leader);
    return reply?.group;
  }

  /** All servers in order of distance, rotated by `rank`, so that different replicas serve reads. */
  nearestFirst(rank: number): readonly string[] {
    const start = rank % this.#servers.length;
    return [...this.#servers.slice(start), ...this.#servers.slice(0, start)];
  }

  /** Releases the locks of an abandoned transaction everywhere. */
  release(id: string): void {
    for (const server of this.#servers) this.#host.send(server, { kind: 'release', id });
  }
}
