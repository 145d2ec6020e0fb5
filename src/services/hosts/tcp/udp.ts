import type { Datagram, SocketAddress } from '../../../simulation/operating-system.ts';
import { type PortBinding, PortTable } from './port-table.ts';

export interface UdpSocket extends PortBinding {
  /** For a connected socket, the only sender that it receives from. */
  peer?: SocketAddress | undefined;
  /** Called when a datagram arrives. Runs outside the program's events, even while the program is paused. */
  receive(datagram: Datagram): void;
}

/** UDP on one host. A datagram is one message of the network, so faults lose, duplicate and reorder it. */
export class Udp {
  readonly ports: PortTable<UdpSocket>;
  readonly send: (datagram: Datagram) => void;
  /** Set on a supervised host. Receives every datagram, leaving the host's kernel to find the socket. */
  forward: ((datagram: Datagram) => void) | undefined = undefined;

  constructor(hostAddress: string, send: (datagram: Datagram) => void) {
    this.ports = new PortTable(hostAddress);
    this.send = send;
  }

  receive(datagram: Datagram): void {
    if (this.forward !== undefined) return this.forward(datagram);
    const { kind, from, to } = datagram;
    // Only a connected socket receives "port unreachable" errors.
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
