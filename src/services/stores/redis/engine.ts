import type { Machine } from '../../definition/nodes/node-implementation.ts';
import type { DemotableSession, Peer } from '../../hosts/tcp/session.ts';

/** An implementation of Redis. Persistence and replication work on its records, which only the engine can read. */
export interface RedisEngine {
  /** The engine's name and version. */
  readonly name: string;
  /** Starts a server that lives until the machine stops. Returns a function that opens a session. */
  start(machine: Machine, options: RedisStartOptions): (peer: Peer) => DemotableSession;
  close?(): void;
}

export interface RedisStartOptions {
  readonly password: string | undefined;
  /** The initial data: a prefix of the records of earlier servers. */
  readonly records: readonly string[];
  /** Receives the effects of whole commands, scripts or transactions, before any reply that depends on them. */
  readonly onRecord: ((record: string) => void) | undefined;
}
