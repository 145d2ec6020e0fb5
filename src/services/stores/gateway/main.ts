// Entry point of the gateway process, which sits between a live run and an existing database server. See `Gateways`.
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import type { GatewayReport, RunningServer } from '../../definition/nodes/live-role.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { within } from '../../support/within.ts';
import { GATEWAYS } from '../catalogue.ts';
import { ConnectionClosed, type Gateway, MessageStream } from './gateway.ts';

const TIMEOUT_MILLIS = 120_000;
/** On Linux, a run has an overlay on /tmp, through which no socket can be reached. */
const SOCKET_PARENT = existsSync('/dev/shm') ? '/dev/shm' : '/tmp';

const report = (message: GatewayReport): void => void process.send!(message, () => undefined);
const ended = new Promise((resolve) => {
  for (const event of ['disconnect', 'SIGINT', 'SIGTERM', 'SIGHUP']) process.on(event, resolve);
});

async function serve(gateway: Gateway): Promise<void> {
  const clients = new Set<Socket>();
  const listener = createServer((socket) => {
    clients.add(socket.on('close', () => clients.delete(socket)));
    gateway.serve(new MessageStream(socket)).then(
      () => socket.end(),
      // Don't answer the client, so that the run ends with this error rather than a follow-on error.
      (error: Error) => (error instanceof ConnectionClosed ? socket.end() : report({ error: error.message })),
    );
  });
  // The gateway asks for no password, so only this user may enter its folder. TMPDIR may be too long for a socket.
  const path = join(makeTemporaryFolder('capcheck-gateway-', SOCKET_PARENT), 'socket');
  await once(listener.listen(path), 'listening');
  report({ socket: path, isPrivileged: gateway.isPrivileged });
  await ended;
  listener.close();
  for (const socket of clients) socket.destroy();
}

async function run({ store, address }: RunningServer): Promise<void> {
  const place = `${address.host}:${address.port}`;
  let gateway: Gateway | undefined;
  try {
    gateway = await within(TIMEOUT_MILLIS, GATEWAYS[store]!(address));
    await serve(gateway);
  } catch (error) {
    report({ error: `cannot use the server at ${place}: ${(error as Error).message}` });
    await ended;
  }
  try {
    if (gateway !== undefined) await within(TIMEOUT_MILLIS, gateway.close());
  } catch (error) {
    console.error(`cannot remove the database ${gateway!.database} at ${place}: ${(error as Error).message}`);
  }
  process.exit();
}

process.once('message', (server: RunningServer) => void run(server));
