import { Component, LeaderSession, type UnderLease } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import { DATABASE_TIMEOUT_MICROS, DATABASE_TRY_MICROS } from './config.ts';
import type { Procedures, Transact } from './procedures.ts';

/** Maximum delay between an aborted transaction and the next attempt. */
const PAUSE_MICROS = 4_000;

/** An API server's access to the database. */
export class DatabaseSession extends Component<{ host: Host<Transact>; servers: readonly string[] }> {
  readonly #leader = new LeaderSession<Transact>(this.host, this.servers);

  /**
   * Runs a stored procedure in a transaction, and retries if the database aborts the transaction. Returns undefined if
   * the outcome is unknown.
   */
  *transact<K extends keyof Procedures>(
    procedure: K,
    argument: Procedures[K]['argument'],
  ): Task<Procedures[K]['result'] | undefined> {
    return (yield* this.commit(procedure, argument))?.result;
  }

  /** Like `transact`, but also returns the lease that the database primary held at the time. */
  *commit<K extends keyof Procedures>(
    procedure: K,
    argument: Procedures[K]['argument'],
    isWanted?: () => boolean,
  ): Task<{ readonly result: Procedures[K]['result']; readonly underLease: UnderLease } | undefined> {
    const message: Transact<K> = { kind: 'transact', procedure, argument };
    const leader: LeaderSession<Transact<K>> = this.#leader;
    const deadline = this.host.now() + DATABASE_TIMEOUT_MICROS;
    while (this.host.now() < deadline) {
      const timeout = deadline - this.host.now();
      const reply = yield* leader.ask(message, DATABASE_TRY_MICROS, timeout, isWanted);
      if (reply?.status !== 'aborted') return reply?.status === 'committed' ? reply : undefined;
      yield* this.host.sleep(this.host.randomBelow(PAUSE_MICROS));
    }
    return undefined;
  }
}
