import type { Machine } from '../../definition/nodes/node-implementation.ts';
import type { Peer, StoreSession } from '../../hosts/tcp/session.ts';
import type { LockWait } from './lock-waits.ts';
import type { Rows } from './wire.ts';

export const PORT = 5432;
/** The name of the server's Unix socket. */
export const SOCKET = '.s.PGSQL.5432';

/** The superuser, and the only database. */
export const POSTGRES = 'postgres';

/** The application name of capcheck's own sessions. `pauses.c` never pauses them. */
export const INTERNAL = 'capcheck-internal';

/** Runs SQL in one transaction, as the superuser. Throws a `DatabaseError`. */
export type Query = (sql: string, copyInput?: string) => Rows;

/** An implementation of PostgreSQL, with the state in which each run begins. */
export interface PostgresEngine<Kept = unknown> {
  /** The engine's name and version. */
  readonly name: string;
  /** Returns to the initial state, or to a result of `keep`. */
  reset(kept?: Kept): void;
  /**
   * Makes the next run end with a clean shutdown, so that `keep` can save its data. A crash would empty unlogged tables
   * and advance sequences.
   */
  record?(): void;
  /** Returns the committed data of the last run. */
  keep(): Kept;
  /** Starts a server that runs until the machine stops. Data committed during earlier boots is preserved. */
  start(machine: Machine): InspectableServer;
  /** Whether the engine has run, since the last call, statements that could have raced on a real server. */
  takeHiddenRace?(): boolean;
  close?(): void;
}

export interface PostgresServer {
  /** Opens a session for the parameters of a startup message. It receives whole messages. */
  open(peer: Peer, parameters: Readonly<Record<string, string>>): StoreSession;
  /** Handles a CancelRequest message. */
  cancel(request: Buffer): void;
}

export interface InspectableServer extends PostgresServer {
  /** The blocked statements, listed once per blocking session. This may open its own session. */
  lockWaits(): readonly LockWait[];
}
