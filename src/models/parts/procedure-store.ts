import type { Host, Message, Program, ReplyTo, Request, Responder, Task } from 'capcheck/unstable/simulation';
import type { NotLeading } from './leader-session.ts';
import type { PrimaryBackupMessage } from './primary-backup-log.ts';
import { ReplicatedRowStore, type ReplicatedRowStoreOwner, type RowStore } from './row-store.ts';

const LEASE_MICROS = 800_000;
const CLOCK_MARGIN_MICROS = 20_000;
const REPLICA_REPLY_MICROS = 120_000;
const COMMIT_MICROS = 400_000;

/** The reply when a procedure may or may not have taken effect. */
interface Unknown {
  readonly status: 'unknown';
  readonly why: string;
}

type ProcedureReply<M extends Message> = ReplyTo<M> | Unknown | NotLeading;

/** A request to run a procedure. Its protocol must allow the replies of the store itself. */
type ProcedureRequest<M extends Message> = Request<M> & Responder<ProcedureReply<M>> & { readonly message: M };

interface ProcedureStoreOptions<M extends Message> {
  /** Name of the group of replicas. */
  readonly group: string;
  readonly members: readonly string[];
  /** Longest duration of an idle leader's lease. */
  readonly idleLeaseMicros: number;
  readonly isStandbySynchronous: boolean;
  /** The kinds of messages that run a procedure. */
  readonly kinds: readonly M['kind'][];
  /** Runs a procedure on the tables, without interruption. */
  readonly run: (rows: RowStore, message: M) => ReplyTo<M>;
  /** Coverage mark for a change of leaders. */
  readonly takeover: string;
}

/**
 * A replica of a store whose clients send it procedures. The leader runs each as one transaction and replies once it is
 * committed; other replicas reply with `NotLeading`.
 */
export class ProcedureStore<M extends Message> implements Program, ReplicatedRowStoreOwner {
  readonly #host: Host<PrimaryBackupMessage>;
  readonly #options: ProcedureStoreOptions<M>;
  readonly #store: ReplicatedRowStore;
  #lastRequestAt: number;

  constructor(host: Host<PrimaryBackupMessage>, options: ProcedureStoreOptions<M>) {
    this.#host = host;
    this.#options = options;
    this.#lastRequestAt = host.now();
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

  receive(request: ProcedureRequest<M> | Request<PrimaryBackupMessage>): void {
    if (!this.#isProcedure(request)) return this.#store.receive(request);
    this.#lastRequestAt = this.#host.now();
    this.#host.serve(request, this.#serve(request.message));
  }

  isPrimary(): boolean {
    return this.#store.log.isLeading;
  }

  idleMicros(): number {
    return this.#host.now() - this.#lastRequestAt;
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

  #isProcedure(request: ProcedureRequest<M> | Request<PrimaryBackupMessage>): request is ProcedureRequest<M> {
    return this.#options.kinds.includes(request.kind);
  }

  *#serve(message: M): Task<ProcedureReply<M>> {
    if (!this.#store.isServing) return { status: 'not-leading', leader: this.#store.log.lease.redirect() };
    let reply: ReplyTo<M> | undefined;
    const isCommitted = yield* this.#store.change(message.kind, (rows) => {
      reply = this.#options.run(rows, message);
    });
    return isCommitted && reply !== undefined ? reply : { status: 'unknown', why: 'not committed in time' };
  }
}
