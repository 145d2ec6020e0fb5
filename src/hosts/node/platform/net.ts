import { AsyncResource } from 'node:async_hooks';
import net from 'node:net';
import { nextTick } from 'node:process';
import type { ConnectionHandler } from '../../../definition/nodes/node-implementation.ts';
import type { Endpoint } from '../../tcp/endpoint.ts';
import type { ProcessContext } from '../process/context.ts';
import { copyModule, type Patch, patchMethod, refusals } from './patch.ts';
import { parseAddress, refuseUnixSocket, Socket } from './socket.ts';

/** The fields of a `net.Server` that its own methods use. */
interface ServerInternals extends net.Server {
  _handle: object | null;
  _connections: number;
  _unref?: boolean;
  allowHalfOpen?: boolean;
  _emitCloseIfDrained(): void;
}

export function connect(...args: unknown[]): Socket {
  return new Socket(parseAddress(args)[0]).connect(...args);
}

/** TLS is left out: a secure socket says that it is one, and its bytes travel in the clear. */
export function markSecure<T extends object>(socket: T): T {
  const secure = { encrypted: true, authorized: true, alpnProtocol: false, getPeerCertificate: () => ({}) };
  return Object.assign(socket, secure, {
    getProtocol: () => 'TLSv1.3',
    getSession: () => undefined,
    isSessionReused: () => false,
  });
}

export function connectSecurely(...args: unknown[]): Socket {
  const [address, listener] = parseAddress(args);
  const options = Object.assign({}, address, ...args.filter((arg) => typeof arg === 'object')) as { socket?: Socket };
  const socket = markSecure(options.socket ?? connect(options));
  const announce = (): boolean => socket.emit('secureConnect');
  if (listener) socket.once('secureConnect', listener);
  if (socket.connecting) socket.once('connect', announce);
  else queueMicrotask(announce);
  return socket;
}

export function createNet(_: ProcessContext, real: typeof net): object {
  return copyModule(real, { Socket, Stream: Socket, connect, createConnection: connect });
}

export function createTls(process: ProcessContext, real: object): object {
  function createServer(...args: unknown[]): net.Server {
    const server: net.Server = net.createServer((socket) => server.emit('secureConnection', markSecure(socket)));
    const [, listener] = parseAddress(args);
    return listener ? server.on('secureConnection', listener) : server;
  }
  return copyModule(real, {
    ...refusals(process, 'tls', ['TLSSocket'], 'Use tls.connect or tls.createServer'),
    connect: connectSecurely,
    createServer,
    Server: createServer,
  });
}

/** Makes a real server, also an HTTP server, accept simulated connections. It listens on all of the host's addresses. */
function listen(process: ProcessContext, server: ServerInternals, args: readonly unknown[]): void {
  const [{ host, port: wanted, path }, listener] = parseAddress(args);
  if (path) refuseUnixSocket(process, path);
  const { tcp } = process.machine;
  const port = Number(wanted) || tcp.allocatePort();
  const context = new AsyncResource('SimulatedServer');
  const accept = (endpoint: Endpoint): ConnectionHandler => {
    let handler: ConnectionHandler | undefined;
    process.enter(() =>
      context.runInAsyncScope(() => {
        const [socket, ofSocket] = Socket.accept(endpoint, { allowHalfOpen: server.allowHalfOpen });
        handler = ofSocket;
        server._connections++;
        socket.once('close', () => {
          server._connections--;
          server._emitCloseIfDrained();
        });
        server.emit('connection', Object.assign(socket, { server }));
      }),
    );
    return handler!;
  };
  if (listener) server.once('listening', listener);
  let close: () => void;
  try {
    close = tcp.listen(port, accept);
  } catch (error) {
    return nextTick(() => process.invoke(() => server.emit('error', error)));
  }
  process.onEnd(close);
  const address = (host && tcp.lookup(host)) ?? '0.0.0.0';
  const getsockname = (result: object): number => (Object.assign(result, { address, family: 'IPv4', port }), 0);
  const ref = (): void => void process.handles.add(server);
  const unref = (): void => void process.handles.delete(server);
  server._handle = { close: () => (unref(), close()), getsockname, ref, unref };
  if (server._unref !== true) ref();
  nextTick(() => process.invoke(() => server.listening && server.emit('listening')));
}

export const NET_PATCHES: readonly Patch[] = [
  patchMethod(net.Server.prototype, 'listen', function (process, _real, args) {
    if (process.isAlive) listen(process, this as ServerInternals, args);
    return this;
  }),
  patchMethod(net.Socket.prototype, 'connect', (process) =>
    process.abort('a real socket cannot connect in a simulation. Import node:net within the simulated process'),
  ),
];
