import type { Datagram, SocketAddress } from '../../simulation/operating-system.ts';
import { type Binding, PortTable } from './port-table.ts';

export interface UdpSocket extends Binding {
  /** If it is connected: the only sender from which it receives. */
  peer?: SocketAddress | undefined;
  /** Called at the arrival, outside the events of the program, which may be paused. */
  receive(datagram: Datagram): void;
}

/** UDP on one host. A datagram is one message of the network, so faults lose, duplicate and reorder it. */
export class Udp {
  readonly ports: PortTable<UdpSocket>;
  readonly send: (datagram: Datagram) => void;
  /** Takes all datagrams on a supervised host, whose kernel finds their sockets. */
  forward: ((datagram: Datagram) => void) | undefined = undefined;

  constructor(hostAddress: string, send: (datagram: Datagram) => void) {
    this.ports = new PortTable(hostAddress);
    this.send = send;
  }

  receive(datagram: Datagram): void {
    if (this.forward !== undefined) return this.forward(datagram);
    const { kind, from, to } = datagram;
    // Only a connected socket learns of a refusal.
    const isEligible = ({ peer }: UdpSocket): boolean =>
      peer === undefined ? kind === 'datagram' : peer.address === from.address && peer.port === from.port;
    const sockets = this.ports.find(to, isEligible);
    const socket = sockets.findLast(({ peer }) => peer !== undefined) ?? sockets.at(-1);
    if (socket !== undefined) socket.receive(datagram);
    else if (kind === 'datagram') this.send({ kind: 'unreachable', from: to, to: from, data: '' });
  }

  closeAll(): void {
    this.ports.sockets.clear();
    this.forward = undefined;
  }
}
