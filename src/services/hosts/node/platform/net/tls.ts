// TLS is not simulated. A secure socket claims to be encrypted, but sends its bytes in the clear.
import net from 'node:net';
import type { ProcessContext } from '../../process/context.ts';
import { copyModule } from '../patch.ts';
import { normalizeArguments } from './sockets.ts';

function markSecure(socket: net.Socket): net.Socket {
  const secure = { encrypted: true, authorized: true, alpnProtocol: false, getPeerCertificate: () => ({}) };
  return Object.assign(socket, secure, {
    getProtocol: () => 'TLSv1.3',
    getSession: () => undefined,
    isSessionReused: () => false,
  });
}

export function acceptSecurely(process: ProcessContext, server: net.Server): net.Server {
  return server.prependListener('connection', (socket) => {
    process.machine.noteLimit('tls');
    server.emit('secureConnection', markSecure(socket));
  });
}

export function connectSecurely({ machine }: ProcessContext, args: unknown[]): net.Socket {
  const [address, listener] = normalizeArguments(args);
  const objects = args.filter((arg) => typeof arg === 'object');
  const options = Object.assign({}, address, ...objects) as typeof address & { socket?: net.Socket };
  const socket = markSecure(options.socket ?? net.connect(options));
  const announce = (): void => {
    // Don't record the TLS limit when connecting to a fake, since its certificate is not under test.
    if (!machine.tcp.isFake(socket.remoteAddress ?? '')) machine.noteLimit('tls');
    socket.emit('secureConnect');
  };
  if (listener) socket.once('secureConnect', listener);
  if (socket.connecting) socket.once('connect', announce);
  else queueMicrotask(announce);
  return socket;
}

export function createTls(process: ProcessContext, real: object): object {
  function createServer(...args: unknown[]): net.Server {
    const [options, listener] = normalizeArguments(args);
    const server = acceptSecurely(process, net.createServer(options));
    return listener ? server.on('secureConnection', listener) : server;
  }
  return copyModule(real, {
    connect: (...args: unknown[]) => connectSecurely(process, args),
    createServer,
    Server: createServer,
  });
}
