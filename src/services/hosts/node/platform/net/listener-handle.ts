import http from 'node:http';
import type { Server } from 'node:net';
import { MICROS_PER_MILLI } from '../../../../../support/units.ts';
import { isIpv6 } from '../../../tcp/addresses.ts';
import type { Endpoint } from '../../../tcp/endpoint.ts';
import type { PortBinding } from '../../../tcp/port-table.ts';
import type { Cancellable, ProcessContext } from '../../process/context.ts';
import { ConnectionHandle } from './connection-handle.ts';
import { canonical, Handle, hiddenField, libuvStatus } from './internals.ts';

interface Parser {
  readonly incoming: http.IncomingMessage | null;
}

interface ConnectionList {
  /** The parsers that haven't received a complete request yet. */
  active(): Parser[];
  expired(headersMs: number, requestMs: number): Parser[];
}

/** The handle of a `net.Server`. */
export class ListenerHandle extends Handle {
  /** Set by Node. */
  declare onconnection: (status: number, handle: ConnectionHandle) => void;
  readonly #binding: PortBinding;
  readonly #server: Server;
  #timeouts: RequestTimeouts | undefined = undefined;
  #stop: (() => void) | undefined = undefined;

  constructor(process: ProcessContext, server: Server, wanted: PortBinding) {
    super(process);
    const port = wanted.port || process.machine.tcp.listeners.allocate();
    this.isIpv6 = isIpv6(wanted.address);
    this.#binding = { ...wanted, address: canonical(wanted.address), port };
    this.#server = server;
  }

  listen(backlog: number): number {
    const { tcp } = this.process.machine;
    const error = tcp.listeners.check(this.#binding);
    if (error !== undefined) return libuvStatus(error);
    this.#stop = tcp.listen(this.#binding, (endpoint) => this.#accept(endpoint), backlog);
    this.#timeouts = new RequestTimeouts(this.process, this.#server);
    this.process.onEnd(this.#stop);
    this.updateActivity();
    return 0;
  }

  getsockname(result: object): number {
    return this.describe(this.#binding, result);
  }

  close(): void {
    this.#timeouts?.stop();
    this.#stop?.();
    this.#stop = undefined;
    this.updateActivity();
  }

  protected keepsProcessAlive(): boolean {
    return this.#stop !== undefined && this.hasRef();
  }

  #accept(endpoint: Endpoint): void {
    this.enter(() => {
      const handle = new ConnectionHandle(this.process);
      handle.attach(endpoint, this.isIpv6);
      this.onconnection(0, handle);
      const parser = handle.socket?.parser;
      if (parser) this.#timeouts?.watch(parser);
    });
  }
}

/** Runs an HTTP server's own periodic check of `headersTimeout` and `requestTimeout` in virtual time. */
class RequestTimeouts {
  readonly #process: ProcessContext;
  /** The time at which the current request of each parser began. */
  readonly #startMicros = new WeakMap<object, number>();
  #timer: Cancellable | undefined = undefined;

  constructor(process: ProcessContext, server: Server) {
    this.#process = process;
    if (server instanceof http.Server) server.once('listening', () => this.#start(server));
  }

  watch(parser: object): void {
    const begin = (): void => void this.#startMicros.set(parser, this.#process.uptimeMicros());
    Reflect.set(parser, Reflect.get(parser.constructor, 'kOnMessageBegin') as number, begin);
    begin();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #start(server: Server): void {
    const interval = hiddenField(server, 'http.server.connectionsCheckingInterval');
    const { _onTimeout: check, _repeat: ms = 0 } = (interval ?? {}) as { _onTimeout?: () => void; _repeat?: number };
    // Another listener has closed the server.
    if (!check) return;
    const connections = hiddenField(server, 'http.server.connections') as ConnectionList;
    connections.expired = (...timeouts) => this.#takeExpired(connections.active(), ...timeouts);
    const schedule = (): void => {
      this.#timer = this.#process.after(MICROS_PER_MILLI * ms, () => (schedule(), check()));
      this.#process.handles.delete(this.#timer);
    };
    schedule();
  }

  #takeExpired(parsers: readonly Parser[], headersMs: number, requestMs: number): Parser[] {
    // Like Node, use the shorter of the two timeouts for the headers.
    if (requestMs > 0 && headersMs > requestMs) return this.#takeExpired(parsers, requestMs, headersMs);
    const startOf = (parser: Parser): number => this.#startMicros.get(parser) ?? Infinity;
    const expired = parsers.filter((parser) => {
      const ms = parser.incoming?.complete === false ? requestMs : headersMs || requestMs;
      return ms > 0 && startOf(parser) + MICROS_PER_MILLI * ms < this.#process.uptimeMicros();
    });
    expired.sort((a, b) => startOf(a) - startOf(b));
    for (const parser of expired) this.#startMicros.delete(parser);
    return expired;
  }
}
