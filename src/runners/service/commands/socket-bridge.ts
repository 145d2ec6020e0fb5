import { constants } from 'node:os';
import type { Connection, ConnectionHandler } from '../../../definition/nodes/node-implementation.ts';
import { ServiceError } from '../../../definition/tests/service-error.ts';
import type { Message, Report } from '../../../hosts/linux/messages.ts';
import type { Hardware } from '../../../hosts/node/process/context.ts';
import { formatAddress, parseAddress } from '../../../hosts/tcp/addresses.ts';
import { MICROS_PER_SECOND } from '../../../support/units.ts';
import { USE_LIVE } from './open-host.ts';

/** Joins the sockets of one boot of a supervised host to its simulated TCP. */
export class SocketBridge {
  readonly #machine: Hardware;
  readonly #deliver: (message: Message) => void;
  readonly #connections = new Map<number, Connection>();
  /** By port. Several sockets may share one. */
  readonly #listeners = new Map<number, { count: number; stop(): void }>();
  #accepted = 0;

  /** @param deliver passes a message to the host, and lets it run in a later event */
  constructor(machine: Hardware, deliver: (message: Message) => void) {
    this.#machine = machine;
    this.#deliver = deliver;
  }

  /** Performs what the program has done to a socket. */
  handle({ type, id, values: [first, port], bytes }: Report): void {
    const connection = this.#connections.get(id);
    if (type === 'data') connection?.write(bytes);
    else if (type === 'connect') this.#connect(id, formatAddress(first), port);
    else if (type === 'keep-alive') connection?.setKeepAlive(first * MICROS_PER_SECOND);
    else if (type === 'end' || type === 'close' || type === 'reset') connection?.[type]();
    else if (formatAddress(first).startsWith('127.')) this.#machine.tcp.loopbackPorts.add(port);
    else this.#countListener(port, type === 'listen' ? 1 : -1);
  }

  #connect(id: number, address: string, port: number): void {
    const connection = this.#machine.connect(address, port, this.#handlerOf(id));
    this.#connections.set(id, connection);
    // The stack redirects https to a fake's plain server, which works only for the clients of a simulated Node.
    if (connection.remotePort !== port)
      throw new ServiceError(
        `${this.#machine.host.name}: a command cannot reach the fake ${connection.peer} by https; give it an http URL. ${USE_LIVE}`,
      );
  }

  #countListener(port: number, change: number): void {
    const listener = this.#listeners.get(port) ?? {
      count: 0,
      stop: this.#machine.listen(port, (connection) => this.#accept(connection)),
    };
    this.#listeners.set(port, listener);
    if ((listener.count += change) > 0) return;
    listener.stop();
    this.#listeners.delete(port);
  }

  #accept(connection: Connection): ConnectionHandler {
    const { peer, remotePort, localPort } = connection;
    const id = -++this.#accepted;
    this.#connections.set(id, connection);
    this.#deliver({
      type: 'accept',
      id,
      values: [parseAddress(this.#machine.tcp.lookup(peer)!), remotePort, localPort],
    });
    return this.#handlerOf(id);
  }

  #handlerOf(id: number): ConnectionHandler {
    return {
      onOpen: () => this.#deliver({ type: 'open', id, values: [this.#connections.get(id)!.localPort] }),
      onData: (bytes) => this.#deliver({ type: 'data', id, bytes }),
      onEnd: () => this.#deliver({ type: 'end', id }),
      onError: (code) =>
        this.#deliver({ type: 'error', id, values: [constants.errno[code === 'ENOTFOUND' ? 'ENETUNREACH' : code]] }),
    };
  }
}
