import type { NotLeading } from './leader-session.ts';
import { ReplicatedRowStore, type ReplicatedRowStoreOwner, type RowStore } from './row-store.ts';
import type { Host } from '../../simulation/host.ts';
import type { Program } from '../../simulation/node.ts';
import type { Message, Request } from '../../simulation/request.ts';
import type { Task } from '../../simulation/task.ts';

const LEASE_MICROS = 800_000;
const CLOCK_MARGIN_MICROS = 20_000;
const REPLICA_REPLY_MICROS = 120_000;
const COMMIT_MICROS = 400_000;

/** The reply when a procedure may or may not have taken effect. */
interface Unknown {
  readonly status: 'unknown';
  readonly why: string;
}

interface ProcedureStoreOptions<M extends Message, R> {
  /** Name of the group of replicas. */
  readonly group: string;
  readonly members: readonly string[];
  /** Longest duration of an idle leader's lease. */
  readonly idleLeaseMicros: number;
  readonly isStandbySynchronous: boolean;
  /** The kinds of messages that run a procedure. */
  readonly kinds: readonly M['kind'][];
  /** Runs a procedure on the tables, without interruption. */
  readonly run: (rows: RowStore, message: M) => R;
  /** Coverage mark for a change of leaders. */
  readonly takeover: string;
}

/**
 * A replica of a store whose clients send it procedures. The leader runs each as one transaction and replies once it is
 * committed; other replicas reply with `NotLeading`.
 */
export class ProcedureStore<M extends Message, R> implements Program, ReplicatedRowStoreOwner {
  readonly #host: Host;
  readonly #options: ProcedureStoreOptions<M, R>;
  readonly #store: ReplicatedRowStore;
  #askedAt: number;

  constructor(host: Host, options: ProcedureStoreOptions<M, R>) {
    this.#host = host;
    this.#options = options;
    this.#askedAt = host.now();
    const { group, members, idleLeaseMicros, isStandbySynchronous } = options;
    const timing = {
      leaseMicros: LEASE_MICROS,
      idleLeaseMicros,
      clockMarginMicros: CLOCK_MARGIN_MICROS,
      replyMicros: REPLICA_REPLY_MICROS,
      commitMicros: COMMIT_MICROS,
    };
    this.#store = new ReplicatedRowStore(host, { group, members, isStandbySynchronous, ...timing }, this);
  }

  start(): void {
    this.#store.start();
  }

  receive(request: Request): void {
    const { message } = request;
    if (!this.#options.kinds.includes(message.kind)) return this.#store.receive(request);
    this.#askedAt = this.#host.now();
    this.#host.spawn(message.kind, this.#serve(message as M)).onResolved((reply) => request.reply(reply));
  }

  isPrimary(): boolean {
    return this.#store.log.isLeading;
  }

  idleMicros(): number {
    return this.#host.now() - this.#askedAt;
  }

  opened(isAfterAnother: boolean): void {
    this.#host.sometimes(this.#options.takeover, isAfterAnother);
  }

  closed(): void {
    // A new leader restores the rows from the log.
  }

  written(): void {
    // No task waits for rows.
  }

  *#serve(message: M): Task<R | Unknown | NotLeading> {
    if (!this.#store.isServing) return { status: 'not-leading', leader: this.#store.log.lease.redirect() };
    let reply: R | undefined;
    const isCommitted = yield* this.#store.change(message.kind, (rows) => {
      reply = this.#options.run(rows, message);
    });
    return isCommitted && reply !== undefined ? reply : { status: 'unknown', why: 'not committed in time' };
  }
}
