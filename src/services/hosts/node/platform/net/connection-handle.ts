import { AsyncResource } from 'node:async_hooks';
import type { Socket } from 'node:net';
import type { SocketAddress } from '../../../../../simulation/operating-system.ts';
import { MICROS_PER_SECOND } from '../../../../../support/units.ts';
import type { ConnectionErrorCode } from '../../../../definition/nodes/node-implementation.ts';
import { ANY_IPV4, isIpv6 } from '../../../tcp/addresses.ts';
import { ByteQueue, type Endpoint, type EndpointHandler } from '../../../tcp/endpoint.ts';
import { DEFAULT_OPTIONS, SEND_BUFFER_BYTES } from '../../../tcp/options.ts';
import { sources } from '../../process/call-stack.ts';
import { IMMEDIATE_MICROS } from '../timers.ts';
import { stopIdleTimer } from './idle-timer.ts';
import { canonical, Handle, hiddenField, libuvStatus, setReadResult } from './internals.ts';

/** The idle time of Linux before the first keep-alive probe. */
const DEFAULT_KEEP_ALIVE_SECONDS = 7200;
const MAX_READ_BYTES = 65_536;

interface Request {
  oncomplete(status: number, ...details: unknown[]): void;
}

/** The simulated handle behind a `net.Socket`. It replaces both libuv and the kernel's receive buffer. */
export class ConnectionHandle extends Handle implements EndpointHandler {
  readonly buffersInput = true;
  bytesRead = 0;
  bytesWritten = 0;
  /** Set by Node. Returns the next buffer for a socket with the option `onread`. */
  declare onread: (bytes?: ArrayBufferLike) => Uint8Array | undefined;
  #endpoint: Endpoint | undefined = undefined;
  #bound: SocketAddress = { address: ANY_IPV4, port: 0 };
  #connecting: Request | undefined = undefined;
  /** Completes a write whose remaining bytes (in `#output`) didn't fit in the send buffer. */
  #completeWrite: ((error: string | undefined) => void) | undefined = undefined;
  readonly #output = new ByteQueue();
  readonly #input = new ByteQueue();
  #userBuffer: Uint8Array | undefined = undefined;
  #isReading = false;
  #hasPeerEnded = false;
  #error: string | undefined = undefined;
  #options = DEFAULT_OPTIONS;
  #unregister: (() => void) | undefined = undefined;

  /**
   * The socket that owns this handle, with its parser if it is used for HTTP. Undefined if the server has dropped the
   * connection because of `maxConnections`.
   */
  get socket(): (Socket & { parser?: { close(): void } | null }) | undefined {
    return hiddenField(this, 'owner_symbol') as Socket | undefined;
  }

  get writeQueueSize(): number {
    return this.#output.length;
  }

  attach(endpoint: Endpoint, isOverIpv6: boolean): void {
    this.#endpoint = endpoint;
    this.isIpv6 = isOverIpv6;
    endpoint.handler = this;
    endpoint.configure(this.#options);
    this.updateActivity();
    this.#unregister = this.process.onEnd((hasExited) => {
      if (hasExited) endpoint.close();
      // Native code retains an unclosed HTTP parser, which would leak the socket and the whole run. Close the parser
      // when the machine stops rather than now, because the process may be exiting from inside a parser callback.
      this.process.machine.onStop(() => this.socket?.parser?.close());
    });
  }

  bind(address: string, port = 0): number {
    this.#bound = { address: canonical(address), port };
    return libuvStatus(this.process.machine.tcp.listeners.check(this.#bound));
  }

  bind6(address: string, port?: number): number {
    return this.bind(address, port);
  }

  connect(request: Request, address: string, port: number): number {
    const { tcp } = this.process.machine;
    if (this.#endpoint !== undefined) return libuvStatus(this.#connecting ? 'EALREADY' : 'EISCONN');
    const error = tcp.checkRoute(this.#bound, { address: canonical(address), port });
    if (error !== undefined || !this.process.isAlive) return libuvStatus(error);
    this.#connecting = request;
    this.attach(tcp.connect(canonical(address), port, this, this.#bound), isIpv6(address));
    return 0;
  }

  connect6(request: Request, address: string, port: number): number {
    return this.connect(request, address, port);
  }

  getsockname(result: object): number {
    return this.describe(this.#endpoint?.local ?? this.#bound, result);
  }

  getpeername(result: object): number {
    return this.describe(this.#error === undefined ? this.#endpoint?.remote : undefined, result);
  }

  setKeepAlive(isEnabled: boolean, idleSeconds: number, intervalSeconds = 0, probes = 0): number {
    this.#options = {
      ...DEFAULT_OPTIONS,
      ...(isEnabled && {
        keepAliveMicros: MICROS_PER_SECOND * (idleSeconds > 0 ? idleSeconds : DEFAULT_KEEP_ALIVE_SECONDS),
      }),
      ...(intervalSeconds > 0 && { probeIntervalMicros: MICROS_PER_SECOND * intervalSeconds }),
      ...(probes > 0 && { maxProbes: probes }),
    };
    this.#endpoint?.configure(this.#options);
    return 0;
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  readStart(): number {
    if (!this.#isReading && this.#isReadable()) this.process.machine.after(IMMEDIATE_MICROS, () => this.#read());
    this.#isReading = true;
    this.updateActivity();
    return 0;
  }

  readStop(): number {
    this.#isReading = false;
    this.updateActivity();
    return 0;
  }

  /** Calls `done` when the last byte is in the send buffer, which may be at once. */
  write(bytes: Buffer, done: (error: string | undefined) => void): void {
    if (this.#endpoint === undefined || this.#error !== undefined) return done(this.#error ?? 'EBADF');
    this.process.sockets.writes++;
    this.bytesWritten += bytes.length;
    this.#output.push(bytes);
    this.#fillSendBuffer(this.#endpoint, this.process.machine.findsSources() ? sources.current() : undefined);
    if (this.#output.length === 0) return done(undefined);
    this.process.machine.noteLimit('send-buffer');
    this.#completeWrite = AsyncResource.bind(done);
    this.updateActivity();
  }

  /** Returns 1, which tells Node that the shutdown is already complete. */
  shutdown(): number {
    this.#endpoint?.end();
    return 1;
  }

  reset(onClosed: () => void): number {
    this.#endpoint?.reset();
    this.close(onClosed);
    return 0;
  }

  close(onClosed?: () => void): void {
    const { socket } = this;
    if (socket !== undefined) stopIdleTimer(socket);
    this.#endpoint?.close();
    this.#endpoint = this.#connecting = undefined;
    this.readStop();
    if (this.#completeWrite !== undefined) this.process.after(0, () => this.#finishWrite('ECANCELED'));
    this.process.after(IMMEDIATE_MICROS, () => {
      this.#unregister?.();
      onClosed?.();
    });
  }

  onOpen(): void {
    this.#finishConnect(undefined);
  }

  onData(bytes: Buffer): void {
    this.#input.push(bytes);
    this.#read();
  }

  onEnd(): void {
    this.#hasPeerEnded = true;
    this.#read();
  }

  onError(code: ConnectionErrorCode): void {
    if (this.#connecting !== undefined) return this.#finishConnect(code === 'ENOTFOUND' ? 'ENETUNREACH' : code);
    // After the peer's FIN, Linux reports a reset only on write, as EPIPE.
    this.#error = this.#hasPeerEnded && code === 'ECONNRESET' ? 'EPIPE' : code;
    this.#read();
    if (this.#completeWrite !== undefined && this.#endpoint !== undefined)
      this.enter(() => this.#finishWrite(this.#error));
  }

  onAcknowledged(): void {
    if (this.#completeWrite === undefined) return;
    this.process.machine.tcp.notify(() => {
      if (this.#endpoint === undefined || this.#endpoint.isAborted) return;
      this.#fillSendBuffer(this.#endpoint);
      if (this.#output.length === 0) this.enter(() => this.#finishWrite(undefined));
    });
  }

  protected keepsProcessAlive(): boolean {
    return this.#connecting !== undefined || this.#completeWrite !== undefined || (this.#isReading && this.hasRef());
  }

  #finishConnect(error: string | undefined): void {
    const request = this.#connecting!;
    this.#connecting = undefined;
    this.updateActivity();
    this.enter(() => request.oncomplete(libuvStatus(error), this, request, true, true));
  }

  #fillSendBuffer(endpoint: Endpoint, source?: string): void {
    const size = SEND_BUFFER_BYTES[endpoint.peer === this.process.machine.host.name ? 'local' : 'remote'];
    endpoint.write(this.#output.take(size - endpoint.queuedBytes), source);
  }

  #finishWrite(error: string | undefined): void {
    const complete = this.#completeWrite;
    this.#completeWrite = undefined;
    this.updateActivity();
    complete?.(error);
  }

  #isReadable(): boolean {
    return this.#input.length > 0 || this.#hasPeerEnded || this.#error !== undefined;
  }

  #read(): void {
    while (this.#isReading && this.#input.length > 0 && this.process.isAlive) {
      const bytes = this.#input.take(this.#userBuffer?.length ?? MAX_READ_BYTES);
      this.bytesRead += bytes.length;
      this.#endpoint?.consume(bytes.length);
      this.#userBuffer?.set(bytes);
      // As in Node, each chunk has its own memory, which a web stream may detach.
      this.#report(bytes.length, new Uint8Array(bytes).buffer);
    }
    if (!this.#isReading || !this.#isReadable()) return;
    this.readStop();
    this.#report(libuvStatus(this.#hasPeerEnded ? 'EOF' : this.#error));
  }

  #report(countOrStatus: number, bytes?: ArrayBufferLike): void {
    this.enter(() => {
      setReadResult(countOrStatus);
      this.#userBuffer = this.onread(bytes) ?? this.#userBuffer;
    });
  }
}
