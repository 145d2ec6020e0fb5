// Entry point of the process that accepts the connections to a live `postgres()` node. See `livePostgres`.
// Its argument is the address to listen on. Its working directory has the server's socket.
import { connect, createServer } from 'node:net';
import { PORT, SOCKET } from './engine.ts';
import { createRelay } from './relay.ts';

const ignore = (): void => undefined;

const relay = createRelay(({ onData, onEnd }) => {
  const server = connect(`./${SOCKET}`).on('error', ignore).on('data', onData).on('close', onEnd);
  return { write: (bytes) => void server.write(bytes), close: () => void server.end() };
});

createServer({ noDelay: true }, (client) => {
  const session = relay.accept({ write: (bytes) => void client.write(bytes), close: () => void client.end() });
  client.on('data', (bytes: Buffer) => session.receive(bytes));
  client.on('error', ignore).on('close', () => session.close());
}).listen(PORT, process.argv[2]);
