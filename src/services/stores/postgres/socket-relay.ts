import { connect } from 'node:net';
import { join } from 'node:path';
import type { Front } from '../../definition/nodes/live-role.ts';
import { SOCKET } from './engine.ts';
import { createRelay } from './relay.ts';
import { Startup } from './startup.ts';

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
