import type { BootedStore, ConnectionHandler, Machine } from '../../definition/nodes/node-implementation.ts';
import { handlerFor, type Peer, type Session } from '../../hosts/tcp/session.ts';
import { SessionTable } from '../simulated/session-table.ts';
import { openDemotable } from './demotion.ts';
import { PORT } from './engine.ts';
import { type Queries, runQueries } from './query.ts';
import { createRelay } from './relay.ts';
import { Startup } from './startup.ts';

type Connect = (handler: ConnectionHandler) => Peer;

/** Accepts simulated connections, and passes them to a supervised server on another port of the same host. */
export function serveFront(machine: Machine, serverPort: number): BootedStore {
  const connect: Connect = (handler) => machine.connect(machine.host.name, serverPort, handler);
  const relay = createRelay(connect);
  const sessions = new SessionTable(machine);
  const startup = new Startup({
    cancel: (request) => relay.cancel(request),
    open(peer, parameters) {
      const open = (client: Peer): Session => relay.open(client, parameters);
      return 'replication' in parameters ? open(peer) : addSession(sessions, peer, open, connect);
    },
  });
  machine.listen(PORT, (connection) => handlerFor(connection, startup.accept(connection)));
  return { sessions };
}

/**
 * Registers a session that faults can terminate. Closing the connection wouldn't stop a running statement, so
 * termination calls `pg_terminate_backend`, and the client stays connected until the server ends the session.
 */
function addSession(sessions: SessionTable, peer: Peer, open: (client: Peer) => Session, connect: Connect): Session {
  let pid: number | undefined;
  let isTerminating = false;
  const write = (bytes: Uint8Array): void => peer.write(bytes);
  return sessions.add({ write, close: () => void (isTerminating || peer.close()) }, (client) => {
    const close = (): void => (isTerminating ? peer : client).close();
    const session = openDemotable({ write, close }, open, (id) => (pid = id));
    return {
      ...session,
      close: () => void (isTerminating || session.close()),
      terminate() {
        if (pid === undefined) return;
        isTerminating = true;
        runQueries(
          (_port, handler) => connect(handler),
          terminateBackend(pid),
          (result) => {
            if (!('rows' in result)) session.close();
          },
        );
      },
    };
  });
}

function* terminateBackend(pid: number): Queries {
  return { rows: yield `select pg_terminate_backend(${pid})` };
}
