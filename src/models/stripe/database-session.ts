import { LeaderSession } from '../parts/leader-session.ts';
import { DATABASE_TIMEOUT_MICROS, DATABASE_TRY_MICROS } from './config.ts';
import type { Transact, TransactReply } from './messages.ts';
import type { Host } from '../../simulation/host.ts';
import type { Task } from '../../simulation/task.ts';

/** Most time between an aborted transaction and the next attempt. */
const PAUSE_MICROS = 4_000;

/** An API server's access to the database. */
export class DatabaseSession {
  readonly #host: Host;
  readonly #leader: LeaderSession;

  constructor(host: Host, servers: readonly string[]) {
    this.#host = host;
    this.#leader = new LeaderSession(host, servers);
  }

  /**
   * Runs a stored procedure in a transaction, again while the database aborts it. Undefined if the outcome is unknown.
   */
  *transact<R>(procedure: string, argument: unknown): Task<R | undefined> {
    return (yield* this.commit(procedure, argument))?.result as R | undefined;
  }

  /** The same, with the lease under which the database has served it. */
  *commit(
    procedure: string,
    argument: unknown,
    isWanted?: () => boolean,
  ): Task<Extract<TransactReply, { status: 'committed' }> | undefined> {
    const message: Transact = { kind: 'transact', procedure, argument };
    const deadline = this.#host.now() + DATABASE_TIMEOUT_MICROS;
    while (this.#host.now() < deadline) {
      const patience = deadline - this.#host.now();
      const reply = yield* this.#leader.ask<TransactReply>(message, DATABASE_TRY_MICROS, patience, isWanted);
      if (reply?.status !== 'aborted') return reply?.status === 'committed' ? reply : undefined;
      yield* this.#host.sleep(this.#host.randomBelow(PAUSE_MICROS));
    }
    return undefined;
  }
}
