import type { ConnectionHandler, TcpConnection } from '../../definition/nodes/node-implementation.ts';

/** The client of a session, as a store sees it. */
export type Peer = Pick<TcpConnection, 'write' | 'close'>;

/** The store's side of one client connection. */
export interface StoreSession {
  receive(bytes: Buffer): void;
  /** The client has disconnected. */
  close(): void;
  /** Tells the client that an administrator ends the session, if the protocol has a message for that. `close` follows. */
  terminate?(): void;
}

/** A session that a failover can hit. */
export interface DemotableSession extends StoreSession {
  /** Makes the store refuse the writes of this session, as a replica does. */
  demote(): void;
}

/** Feeds a session from a TCP connection. Like Redis and PostgreSQL, it treats a half-close as a disconnect. */
export function handlerFor(peer: Peer, session: StoreSession): ConnectionHandler {
  return {
    onData: (bytes) => session.receive(bytes),
    onEnd() {
      session.close();
      peer.close();
    },
    onError: () => session.close(),
  };
}
