import { constants } from 'node:os';
import type { Route } from '../../../simulation/operating-system.ts';
import { MICROS_PER_MILLI, MICROS_PER_SECOND } from '../../../support/units.ts';
import { NotSimulatedError } from '../../definition/tests/service-error.ts';
import type { SessionReport, SupervisorMessage } from '../../hosts/linux/messages.ts';
import type { Hardware } from '../../hosts/node/process/context.ts';
import { formatAddress, parseAddress } from '../../hosts/tcp/addresses.ts';
import type { Endpoint, EndpointHandler } from '../../hosts/tcp/endpoint.ts';
import type { TcpOptions } from '../../hosts/tcp/options.ts';

/** The ways to pass a message to a supervised host. */
interface Inbox {
  /** Lets the host run in a later event. */
  deliver(message: SupervisorMessage): void;
  /** The host gets the message whenever it runs next. */
  leave(message: SupervisorMessage): void;
}

/** Joins the sockets of one boot of a supervised host to the simulated network. */
export class SocketBridge {
  readonly #machine: Hardware;
  readonly #inbox: Inbox;
  readonly #connections = new Map<number, Endpoint>();
  /** Connections whose send buffer is full. An ACK on one of these may need to wake the program. */
  readonly #full = new Set<number>();
  /** The function that stops each listener. */
  readonly #listeners = new Map<number, () => void>();
  #accepted = 0;

  constructor(machine: Hardware, inbox: Inbox) {
    this.#machine = machine;
    this.#inbox = inbox;
    machine.tcp.udp.forward = (datagram) =>
      inbox.deliver({
        type: datagram.kind,
        values: encodeRoute(datagram),
        bytes: Buffer.from(datagram.data, 'latin1'),
      });
  }

  /** Applies the program's socket operation to the simulated network. */
  handle({ type, id, values, bytes }: SessionReport): void {
    const connection = this.#connections.get(id);
    if (type === 'data') connection?.write(bytes);
    else if (type === 'read') connection?.consume(values[0]);
    else if (type === 'full') this.#full.add(id);
    else if (type === 'options') connection?.configure(decodeOptions(bytes));
    else if (type === 'end' || type === 'close' || type === 'reset') connection?.[type]();
    else if (type === 'connect') this.#connect(id, this.#decodeRoute(values));
    else if (type === 'listen') this.#listen(id, bytes.toString(), values);
    else if (type === 'unlisten') this.#listeners.get(id)?.();
    else if (type === 'datagram' || type === 'unreachable')
      this.#machine.tcp.udp.send({ kind: type, ...this.#decodeRoute(values), data: bytes.toString('latin1') });
  }

  #decodeRoute([address, port, localPort]: SessionReport['values']): Route {
    const from = { address: this.#machine.tcp.address, port: localPort };
    return { from, to: { address: formatAddress(address), port } };
  }

  #connect(id: number, { from, to }: Route): void {
    const connection = this.#machine.tcp.connect(to.address, to.port, this.#handlerOf(id), from);
    this.#connections.set(id, connection);
    // The TCP stack redirects HTTPS to a fake's plain HTTP port. That works for simulated Node clients, but a real
    // program would expect TLS.
    if (connection.remotePort !== to.port)
      throw new NotSimulatedError(
        `${this.#machine.host.name}: a command cannot reach the fake ${connection.peer} over https; give it an http URL.`,
      );
  }

  #listen(id: number, address: string, [port, ipv6Only]: SessionReport['values']): void {
    // The supervisor has already checked this binding against the program's other bindings.
    const binding = { address, port, isIpv6Only: ipv6Only !== 0, isShared: true };
    const stop = this.#machine.tcp.listen(binding, (connection) => this.#accept(connection));
    this.#listeners.set(id, stop);
  }

  #accept(connection: Endpoint): void {
    const id = -++this.#accepted;
    this.#connections.set(id, connection);
    this.#inbox.deliver({ type: 'accept', id, values: encodeRoute(connection.address.route) });
    connection.handler = this.#handlerOf(id);
  }

  #handlerOf(id: number): EndpointHandler {
    const inbox = this.#inbox;
    return {
      buffersInput: true,
      onOpen: () => inbox.deliver({ type: 'open', id }),
      onData: (bytes) => inbox.deliver({ type: 'data', id, bytes }),
      onEnd: () => inbox.deliver({ type: 'end', id }),
      onError: (code) =>
        inbox.deliver({ type: 'error', id, values: [constants.errno[code === 'ENOTFOUND' ? 'ENETUNREACH' : code]] }),
      onAcknowledged: (count) =>
        inbox[this.#full.delete(id) ? 'deliver' : 'leave']({ type: 'acknowledge', id, values: [count] }),
    };
  }
}

function encodeRoute({ from, to }: Route): readonly number[] {
  return [parseAddress(from.address), from.port, to.port];
}

/** The fields match `report_options` in `c/socket-options.c`. */
function decodeOptions(bytes: Buffer): TcpOptions {
  const field = (index: number): number => bytes.readInt32LE(4 * index);
  return {
    receiveBufferBytes: field(0),
    keepAliveMicros: field(1) * MICROS_PER_SECOND,
    probeIntervalMicros: field(2) * MICROS_PER_SECOND,
    maxProbes: field(3),
    userTimeoutMicros: field(4) * MICROS_PER_MILLI,
    maxSynRetries: field(5),
  };
}
