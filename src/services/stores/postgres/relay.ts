import { connect } from 'node:net';
import { join } from 'node:path';
import { serialize } from 'pg-protocol';
import type { Front } from '../../definition/nodes/live-role.ts';
import type { Peer, StoreSession } from '../../hosts/tcp/session.ts';
import { POSTGRES, type PostgresServer, SOCKET } from './engine.ts';
import { type Connect, type Queries, runQueries } from './query.ts';
import { Startup } from './startup.ts';
import { fatalError } from './wire.ts';

const CANNOT_CONNECT_NOW = '57P03';
const ignore = (): void => undefined;

function* listRoles(): Queries {
  return { rows: yield 'select rolname from pg_roles' };
}

/**
 * Opens sessions on a server that runs as a command. Any user is accepted: a user who doesn't exist on first connection
 * is mapped to the superuser.
 *
 * @param connect opens a connection to the server
 */
export function createRelay(connect: Connect): PostgresServer {
  const users = new Map([[POSTGRES, POSTGRES]]);
  const cancel = (request: Buffer): void => {
    const server = connect({ onData: ignore, onEnd: () => server.close(), onError: ignore });
    server.write(request);
  };
  const open = (client: Peer, { user = POSTGRES, ...parameters }: Readonly<Record<string, string>>): StoreSession => {
    const early: Buffer[] = [];
    let server: Peer | undefined;
    let isClosed = false;
    const close = (): void => {
      isClosed = true;
      server?.close();
      client.close();
    };
    const begin = (): void => {
      server = connect({ onData: (bytes) => client.write(bytes), onEnd: close, onError: close });
      server.write(Buffer.concat([serialize.startup({ ...parameters, user: users.get(user)! }), ...early]));
    };
    if (users.has(user)) begin();
    else
      runQueries(connect, listRoles(), (result) => {
        if (isClosed) return;
        if (!('rows' in result)) {
          client.write(fatalError(CANNOT_CONNECT_NOW, 'failure' in result ? result.failure : result.invalid));
          return close();
        }
        users.set(user, result.rows.some(({ rolname }) => rolname === user) ? user : POSTGRES);
        begin();
      });
    return { receive: (bytes) => (server === undefined ? void early.push(bytes) : server.write(bytes)), close };
  };
  return { open, cancel };
}

/** The front of a live server whose Unix socket is in this folder. */
export function relayToSocket(folder: string): Front {
  const relay = createRelay(({ onData, onEnd }) => {
    const server = connect({ path: join(folder, SOCKET) });
    server.on('data', onData).on('close', onEnd);
    server.on('error', () => undefined);
    return { write: (bytes) => void server.write(bytes), close: () => void server.end() };
  });
  return new Startup(relay);
}
