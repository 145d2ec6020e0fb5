// Gives the sockets and servers of `net` simulated handles; see internals.ts.
import net from 'node:net';
import { Socket } from 'node:net';
import { ANY_IPV6 } from '../../../tcp/addresses.ts';
import type { ProcessContext } from '../../process/context.ts';
import { stepForWrite } from '../../process/steps.ts';
import { type Patch, patchMethod } from '../patch.ts';
import { ConnectionHandle } from './connection-handle.ts';
import { IDLE_TIMER_PATCHES } from './idle-timer.ts';
import { hiddenField, hiddenKey, libuvStatus } from './internals.ts';
import { ListenerHandle } from './listener-handle.ts';

/** Flags of `uv_tcp_bind`. */
const IPV6_ONLY = 1;
const REUSE_PORT = 2;

interface Chunk {
  readonly chunk: Buffer | string;
  readonly encoding: BufferEncoding;
}

interface WriteInternals extends Socket {
  _handle: object | null;
  _pendingData: unknown;
  _unrefTimer(): void;
}

interface SocketInternals extends net.Socket {
  _handle: object | null;
  _reset(): void;
}

type ConnectArguments = [options: net.TcpNetConnectOpts & { path?: string }, listener: (() => void) | null];

function bytesOf({ chunk, encoding }: Chunk): Buffer {
  return typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk;
}

/** Tells Node the size of a pending write. Node postpones a socket's idle timeout while the write makes progress. */
function setPendingBytes(socket: Socket, count: number): void {
  Reflect.set(socket, hiddenKey(socket, 'lastWriteQueueSize')!, count);
}

/**
 * Forwards socket writes to the simulated handle. This bypasses Node's write path, which changes even between minor
 * versions.
 */
const WRITE_PATCHES: readonly Patch[] = [
  // Count steps here to detect endless write loops. Their data stays buffered in the stream and never reaches the
  // handle.
  patchMethod(Socket.prototype, 'write', function (_process, real, args) {
    stepForWrite((args[0] as Partial<Buffer> | undefined)?.length ?? 0);
    return real.apply(this, args);
  }),
  patchMethod(Socket.prototype as WriteInternals, '_writeGeneric', function (_process, real, args) {
    const handle = this._handle;
    if (this.connecting || !(handle instanceof ConnectionHandle)) return void real.apply(this, args);
    const [, data, encoding, done] = args as [
      boolean,
      Chunk[] | Chunk['chunk'],
      BufferEncoding,
      (error?: Error) => void,
    ];
    const bytes = Array.isArray(data) ? Buffer.concat(data.map(bytesOf)) : bytesOf({ chunk: data, encoding });
    this._pendingData = null;
    this._unrefTimer();
    // An empty writev never reaches the socket, so it cannot fail.
    if (Array.isArray(data) && bytes.length === 0) return done();
    let hasWaited = false;
    handle.write(bytes, (code) => {
      if (hasWaited) {
        setPendingBytes(this, 0);
        this._unrefTimer();
      }
      if (code === undefined) done();
      else done(Object.assign(new Error(`write ${code}`), { errno: libuvStatus(code), code, syscall: 'write' }));
    });
    hasWaited = handle.writeQueueSize > 0;
    if (hasWaited) setPendingBytes(this, bytes.length);
  }),
];

/** The options and the listener in the arguments of `connect`. */
export const normalizeArguments = Reflect.get(net, '_normalizeArgs') as (args: unknown[]) => ConnectArguments;

function refuseUnixSocket(process: ProcessContext, path: string): never {
  return process.abort(`the Unix socket ${path} cannot be simulated. Use a host and a TCP port`);
}

/** Limits a custom lookup to one address, because Node would open a real socket to try a second one. */
function withOneAddress(process: ProcessContext, lookup: net.LookupFunction): net.LookupFunction {
  return (name, options, callback) =>
    lookup(name, options, (error, found, family) => {
      if (!Array.isArray(found) || found.length < 2) return callback(error, found, family);
      process.machine.noteLimit('several-addresses');
      callback(error, [found.find((each) => each.family === 4) ?? found[0]!]);
    });
}

export const NET_PATCHES: readonly Patch[] = [
  ...IDLE_TIMER_PATCHES,
  ...WRITE_PATCHES,
  patchMethod(net.Socket.prototype as SocketInternals, 'connect', function (process, real, args) {
    const [options, listener] = Array.isArray(args[0]) ? (args[0] as ConnectArguments) : normalizeArguments(args);
    const { path, lookup } = options;
    if (path) refuseUnixSocket(process, path);
    process.sockets.connects++;
    if (this.destroyed || !this._handle) {
      const setHandle = hiddenField(net.Socket.prototype, 'kReinitializeHandle') as (handle: object) => void;
      setHandle.call(Object.assign(this, { _handle: null, _peername: null }), new ConnectionHandle(process));
    }
    return real.call(this, lookup ? { ...options, lookup: withOneAddress(process, lookup) } : options, listener);
  }),
  // Node's own method throws unless the handle is a real TCP handle.
  patchMethod(net.Socket.prototype as SocketInternals, 'resetAndDestroy', function (_process, real) {
    if (!this._handle) real.call(this);
    else if (this.connecting) this.once('connect', () => this._reset());
    else this._reset();
    return this;
  }),
  patchMethod(net.Server.prototype, '_listen2', function (process, real, args) {
    const [host, port, , , fd, flags = 0] = args as [string | null, number, number, number, number?, number?];
    if (fd !== undefined) process.abort('listening on a file descriptor cannot be simulated. Use a TCP port');
    const address = host ?? ANY_IPV6;
    if (port < 0) refuseUnixSocket(process, address);
    if (!process.isAlive) return;
    const binding = { address, port, isIpv6Only: (flags & IPV6_ONLY) !== 0, isShared: (flags & REUSE_PORT) !== 0 };
    real.apply(Object.assign(this, { _handle: new ListenerHandle(process, this, binding) }), args.with(0, address));
  }),
];
