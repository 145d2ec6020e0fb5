// Entry point of the process that accepts the connections to a live `postgres()` node. See `livePostgres`.
// Its argument is the address to listen on. Its working directory has the server's socket and the list of roles.
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { serialize } from 'pg-protocol';
import { Startup } from './startup.ts';

const SOCKET = './.s.PGSQL.5432';
const ignore = (): void => undefined;

const roles = new Set<string>();
const startup = new Startup(
  {
    open(peer, parameters) {
      const server = connect(SOCKET).on('error', ignore);
      server.on('data', (bytes: Buffer) => peer.write(bytes)).on('close', () => peer.close());
      server.write(serialize.startup(parameters));
      return { receive: (bytes) => void server.write(bytes), close: () => void server.end() };
    },
    cancel: (request) => void connect(SOCKET).on('error', ignore).end(request),
  },
  roles,
);

createServer({ noDelay: true }, (client) => {
  for (const role of readFileSync('roles', 'utf8').split('\n')) roles.add(role);
  const session = startup.accept({ write: (bytes) => void client.write(bytes), close: () => void client.end() });
  client.on('data', (bytes: Buffer) => session.receive(bytes));
  client.on('error', ignore).on('close', () => session.close());
}).listen(5432, process.argv[2]);
