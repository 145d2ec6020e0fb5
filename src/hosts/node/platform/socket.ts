import { AsyncResource } from 'node:async_hooks';
import { Duplex } from 'node:stream';
import type { ConnectionErrorCode, ConnectionHandler } from '../../../definition/nodes/node-implementation.ts';
import type { Endpoint } from '../../tcp/endpoint.ts';
import { currentSource } from '../process/call-stack.ts';
import { type Cancellable, type ProcessContext, runningProcess } from '../process/context.ts';
import { stepForWrite } from '../process/steps.ts';
import { IMMEDIATE_MICROS } from './timers.ts';

/** The idle time of Linux before the first keep-alive probe. */
const DEFAULT_KEEP_ALIVE_MS = 7_200_000;
/** Fixed, because the default of streams differs between versions of Node. */
const HIGH_WATER_MARK = 65_536;

export interface SocketOptions {
  readonly allowHalfOpen?: boolean | undefined;
  readonly signal?: AbortSignal;
  readonly host?: string | null;
  readonly port?: number | string;
  readonly path?: string | null;
  readonly timeout?: number;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
}

/** The options and the listener in the arguments of `connect` or `listen`: `(options)`, `(port, host)` or `(path)`. */
export function parseAddress(args: readonly unknown[]): [SocketOptions, (() => void) | undefined] {
  const [first, second] = args;
  const listener = args.findLast((arg) => typeof arg === 'function') as (() => void) | undefined;
  if (typeof first === 'object' && first !== null) return [first, listener];
  if (typeof first === 'string' && Number.isNaN(Number(first))) return [{ path: first }, listener];
  const port = typeof first === 'function' ? 0 : Number(first ?? 0);
  return [{ port, ...(typeof second === 'string' && { host: second }) }, listener];
}

export function refuseUnixSocket(process: ProcessContext, path: string): never {
  return process.abort(`the Unix socket ${path} cannot be simulated. Use a host and a TCP port`);
}

/** `net.Socket` over simulated TCP. Its buffers are unbounded, so a write never waits for the peer. */
export class Socket extends Duplex {
  connecting = false;
  timeout: number | undefined = undefined;
  bytesRead = 0;
  bytesWritten = 0;
  localAddress: string | undefined = undefined;
  localPort: number | undefined = undefined;
  remoteAddress: string | undefined = undefined;
  remotePort: number | undefined = undefined;
  remoteFamily: string | undefined = undefined;
  /** Set by `http`. */
  declare parser?: { close(): void } | null;
  readonly #process = runningProcess();
  #endpoint: Endpoint | undefined = undefined;
  #host = '';
  #keepAliveMicros = 0;
  #hasRef = true;
  #isReading = false;
  #idleTimer: Cancellable | undefined = undefined;
  #untilConnected: (() => void) | undefined = undefined;
  #unregister: (() => void) | undefined = undefined;

  constructor({ allowHalfOpen = false, signal }: SocketOptions = {}) {
    super({ allowHalfOpen, emitClose: false, highWaterMark: HIGH_WATER_MARK, ...(signal && { signal }) });
  }

  /** Makes a socket for an accepted connection. */
  static accept(endpoint: Endpoint, options: SocketOptions): [Socket, ConnectionHandler] {
    const socket = new Socket(options);
    socket.#attach(endpoint);
    return [socket, socket.#handler()];
  }

  get pending(): boolean {
    return this.#endpoint === undefined || this.connecting;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  connect(...args: unknown[]): this {
    const [{ host, port, path, timeout, keepAlive, keepAliveInitialDelay }, listener] = parseAddress(args);
    if (path) refuseUnixSocket(this.#process, path);
    // As in Node, a closed socket can connect again.
    if (this.destroyed) (this as this & { _undestroy(): void })._undestroy();
    if (listener) this.once('connect', listener);
    if (timeout) this.setTimeout(timeout);
    this.connecting = true;
    this.#process.sockets.connects++;
    this.#host = host || 'localhost';
    if (this.#process.isAlive)
      this.#attach(this.#process.machine.tcp.connect(this.#host, Number(port), this.#handler()));
    return keepAlive === true ? this.setKeepAlive(true, keepAliveInitialDelay) : this;
  }

  address(): object {
    return this.#endpoint === undefined ? {} : { address: this.localAddress, family: 'IPv4', port: this.localPort };
  }

  setTimeout(ms: number, listener?: () => void): this {
    this.timeout = ms;
    this.#restartIdleTimer();
    if (listener && ms > 0) this.once('timeout', listener);
    else if (listener) this.removeListener('timeout', listener);
    return this;
  }

  setKeepAlive(isEnabled = false, idleMs = 0): this {
    this.#keepAliveMicros = isEnabled ? 1000 * (idleMs >= 1000 ? Math.trunc(idleMs) : DEFAULT_KEEP_ALIVE_MS) : 0;
    this.#endpoint?.setKeepAlive(this.#keepAliveMicros);
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    this.#updateHandle();
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    this.#updateHandle();
    return this;
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  resetAndDestroy(): this {
    this.#endpoint?.reset();
    return this.destroy();
  }

  override _read(): void {}

  override _write(chunk: Buffer, encoding: BufferEncoding, done: (error?: Error) => void): void {
    if (this.connecting) {
      this.#untilConnected = () => this._write(chunk, encoding, done);
      return;
    }
    if (this.#endpoint === undefined)
      return done(Object.assign(new Error('Socket is closed'), { code: 'ERR_SOCKET_CLOSED' }));
    stepForWrite(chunk.length);
    this.#process.sockets.writes++;
    this.bytesWritten += chunk.length;
    this.#restartIdleTimer();
    this.#endpoint.write(chunk, this.#process.machine.isTraced ? currentSource() : undefined);
    done();
  }

  override _final(done: () => void): void {
    if (this.connecting) {
      this.#untilConnected = () => this._final(done);
      return;
    }
    this.#endpoint?.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.connecting = false;
    this.#idleTimer?.cancel();
    this.#endpoint?.close();
    this.#endpoint = undefined;
    this.#updateHandle(false);
    done(error);
    const unregister = this.#unregister;
    this.#process.after(IMMEDIATE_MICROS, () => {
      unregister?.();
      this.emit('close', error !== null);
    });
  }

  #attach(endpoint: Endpoint): void {
    const { tcp, host } = this.#process.machine;
    const isLocal = endpoint.peer === host.name;
    this.#endpoint = endpoint;
    this.#updateHandle(true);
    this.localAddress = tcp.lookup(isLocal ? 'localhost' : host.name);
    this.localPort = endpoint.localPort;
    this.remoteAddress = tcp.lookup(isLocal ? 'localhost' : endpoint.peer);
    this.remotePort = endpoint.remotePort;
    this.remoteFamily = 'IPv4';
    endpoint.setKeepAlive(this.#keepAliveMicros);
    this.#unregister = this.#process.onEnd((hasExited) => {
      if (hasExited) endpoint.close();
      // C++ holds an HTTP parser until it is closed, and through it the socket and the whole run. It must not be closed
      // now, because a process can end within a call from its parser.
      this.#process.machine.onStop(() => this.parser?.close());
    });
  }

  #handler(): ConnectionHandler {
    const context = new AsyncResource('SimulatedSocket');
    const enter = (action: () => void): void => this.#process.enter(() => context.runInAsyncScope(action));
    return {
      onOpen: () =>
        enter(() => {
          this.connecting = false;
          this.#updateHandle();
          this.#restartIdleTimer();
          this.#untilConnected?.();
          this.#untilConnected = undefined;
          this.emit('connect');
          this.emit('ready');
        }),
      onData: (bytes) =>
        enter(() => {
          this.bytesRead += bytes.length;
          this.#restartIdleTimer();
          this.push(bytes);
        }),
      onEnd: () =>
        enter(() => {
          this.#updateHandle(false);
          this.push(null);
          this.read(0);
        }),
      onError: (code) => enter(() => void this.destroy(this.#errorOf(code))),
    };
  }

  #restartIdleTimer(): void {
    this.#idleTimer?.cancel();
    if (!this.timeout || this.destroyed) return;
    this.#idleTimer = this.#process.after(1000 * this.timeout, () => this.emit('timeout'));
    this.#process.handles.delete(this.#idleTimer);
  }

  /** As in Node, a socket keeps its process alive while it connects and, unless it is unreferenced, while it reads. */
  #updateHandle(isReading = this.#isReading): void {
    this.#isReading = isReading;
    if (isReading && (this.#hasRef || this.connecting)) this.#process.handles.add(this);
    else this.#process.handles.delete(this);
  }

  /** An error with Node's message and fields. */
  #errorOf(code: ConnectionErrorCode): Error {
    if (code === 'ENOTFOUND') return lookupError(this.#host);
    if (!this.connecting) return Object.assign(new Error(`read ${code}`), { code, syscall: 'read' });
    const { remoteAddress: address, remotePort: port } = this;
    return Object.assign(new Error(`connect ${code} ${address}:${port}`), { code, syscall: 'connect', address, port });
  }
}

export function lookupError(hostname: string, syscall = 'getaddrinfo'): Error {
  return Object.assign(new Error(`${syscall} ENOTFOUND ${hostname}`), { code: 'ENOTFOUND', syscall, hostname });
}
