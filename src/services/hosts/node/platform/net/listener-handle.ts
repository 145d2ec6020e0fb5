import type { Server } from 'node:net';
import { isIpv6 } from '../../../tcp/addresses.ts';
import type { Endpoint } from '../../../tcp/endpoint.ts';
import type { Binding } from '../../../tcp/port-table.ts';
import type { ProcessContext } from '../../process/context.ts';
import { ConnectionHandle } from './connection-handle.ts';
import { canonical, Handle, statusOf } from './internals.ts';
import { RequestTimeouts } from './request-timeouts.ts';

/** The handle of a `net.Server`. */
export class ListenerHandle extends Handle {
  /** Set by Node. */
  declare onconnection: (status: number, handle: ConnectionHandle) => void;
  readonly #binding: Binding;
  readonly #server: Server;
  #timeouts: RequestTimeouts | undefined = undefined;
  #stop: (() => void) | undefined = undefined;

  constructor(process: ProcessContext, server: Server, wanted: Binding) {
    super(process);
    const port = wanted.port || process.machine.tcp.listeners.allocate();
    this.isIpv6 = isIpv6(wanted.address);
    this.#binding = { ...wanted, address: canonical(wanted.address), port };
    this.#server = server;
  }

  listen(backlog: number): number {
    const { tcp } = this.process.machine;
    const error = tcp.listeners.check(this.#binding);
    if (error !== undefined) return statusOf(error);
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
