// Entry point of the process that accepts the connections to a live `postgres()` node. See `livePostgres`.
// It runs in the network namespace of the host. Its working directory has the server's socket.
import { createServer } from 'node:net';
import { PORT } from './engine.ts';
import { relayToSocket } from './relay.ts';

const ignore = (): void => undefined;
const relay = relayToSocket('.');

createServer({ noDelay: true }, (client) => {
  const session = relay.accept({ write: (bytes) => void client.write(bytes), close: () => void client.end() });
  client.on('data', (bytes: Buffer) => session.receive(bytes));
  client.on('error', ignore).on('close', () => session.close());
}).listen(PORT, process.env['CAPCHECK_BIND']);
