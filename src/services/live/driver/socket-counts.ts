// All clients in a live run share one process, so socket use is attributed to them by async context.
import { AsyncLocalStorage } from 'node:async_hooks';
import { Socket } from 'node:net';
import { UNCLEAR_REDIRECTS } from '../../definition/clients/http/send.ts';
import type { SocketCounts } from '../../definition/nodes/node-implementation.ts';
import type { SocketEndpoint } from './sockets.ts';

export interface SocketUse extends SocketCounts {
  /** The endpoints that the client has written to, by `ADDRESS:PORT`. */
  readonly peers: Map<string, SocketEndpoint>;
}

const current = new AsyncLocalStorage<SocketUse>();
/** The client that connected each socket. */
const owners = new WeakMap<Socket, SocketUse>();
let isInstalled = false;

/** Calls `action`, and counts its socket connections and writes in `counts`, including those made asynchronously. */
export function countingSockets<T>(counts: SocketUse, action: () => T): T {
  if (!isInstalled) install();
  return current.run(counts, action);
}

function install(): void {
  isInstalled = true;
  callBefore('connect', (socket) => {
    const counts = current.getStore();
    if (counts === undefined) return;
    counts.connects++;
    owners.set(socket, counts);
  });
  UNCLEAR_REDIRECTS.subscribe((path) => {
    const counts = current.getStore();
    if (counts !== undefined) counts.redirect = String(path);
  });
  callBefore('_write', countWrite);
  callBefore('_writev', countWrite);
}

/**
 * Counts a write for both the client that made it and the client that opened the socket, since clients may share a
 * connection pool. Sockets with neither a port nor an owner, such as standard output, are ignored.
 */
function countWrite(socket: Socket): void {
  const writer = current.getStore();
  const count = (): void => {
    const { remoteAddress: address, remotePort: port = 0 } = socket;
    for (const counts of new Set([writer, owners.get(socket)])) {
      if (counts === undefined) continue;
      counts.writes++;
      if (address !== undefined) counts.peers.set(`${address}:${port}`, { address, port });
    }
  };
  if (socket.connecting) socket.once('connect', count);
  else if (socket.remotePort !== undefined || owners.has(socket)) count();
}

function callBefore(method: 'connect' | '_write' | '_writev', observe: (socket: Socket) => void): void {
  const original = Reflect.get(Socket.prototype, method) as (this: Socket, ...args: unknown[]) => unknown;
  Reflect.set(Socket.prototype, method, function observed(this: Socket, ...args: unknown[]) {
    observe(this);
    return original.apply(this, args);
  });
}
