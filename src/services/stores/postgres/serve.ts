import { DatabaseError } from 'pg-protocol';
import type { BootedStore, Machine } from '../../definition/nodes/node-implementation.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { handlerFor, type Peer } from '../../hosts/tcp/session.ts';
import { SessionTable } from '../simulated/session-table.ts';
import { openDemotable } from './demotion.ts';
import { type InspectableServer, PORT, POSTGRES, type PostgresServer } from './engine.ts';
import { describeLockWaits } from './lock-waits.ts';
import { Startup } from './startup.ts';

/**
 * Accepts simulated connections to a server.
 *
 * @param roles the users that the schema has created; any other is the superuser
 * @param keepAliveMicros see `Connection.setKeepAlive`
 */
export function serve(
  machine: Machine,
  server: InspectableServer,
  roles: ReadonlySet<string>,
  keepAliveMicros: number,
): BootedStore {
  const sessions = new SessionTable(machine);
  const hostsByPeer = new WeakMap<Peer, string>();
  const hostsByPid = new Map<number, string>();
  const open: PostgresServer['open'] = (peer, parameters) =>
    sessions.add(peer, (client) =>
      openDemotable(
        client,
        (filter) =>
          server.open(filter, roles.has(parameters['user']!) ? parameters : { ...parameters, user: POSTGRES }),
        (pid) => hostsByPid.set(pid, hostsByPeer.get(peer)!),
      ),
    );
  const startup = new Startup({ open, cancel: (request) => server.cancel(request) });
  machine.listen(PORT, (connection) => {
    connection.setKeepAlive(keepAliveMicros);
    hostsByPeer.set(connection, connection.peer);
    return handlerFor(connection, startup.accept(connection));
  });
  return {
    sessions,
    describeLocks() {
      try {
        return describeLockWaits(server.lockWaits(), hostsByPid);
      } catch (error) {
        // Listing locks can fail if the service has used up all connections or locked a catalog. The run must still get
        // its verdict.
        if (error instanceof DatabaseError) return [`the locks cannot be listed: ${error.message}.`];
        if (error instanceof ServiceError) return ['the locks cannot be listed: the server does not answer.'];
        throw error;
      }
    },
  };
}
