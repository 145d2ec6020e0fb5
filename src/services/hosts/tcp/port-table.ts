import type { SocketAddress } from '../../../simulation/operating-system.ts';
import { ANY_IPV4, ANY_IPV6, isIpv6, isLoopback, isWildcard } from './addresses.ts';

const FIRST_EPHEMERAL_PORT = 32_768;
const EPHEMERAL_PORTS = 28_232;

export interface PortBinding extends SocketAddress {
  readonly isIpv6Only?: boolean;
  /** Bindings may overlap if all of them allow it. */
  readonly isShared?: boolean;
}

/** Whether a socket with this binding receives traffic sent to `destination`, one of its host's addresses. */
export function receives({ address, isIpv6Only }: PortBinding, destination: string): boolean {
  if (address === ANY_IPV6) return isIpv6Only !== true || isIpv6(destination);
  return address === ANY_IPV4 ? !isIpv6(destination) : address === destination;
}

/** The bound sockets of one protocol on one host. */
export class PortTable<Socket extends PortBinding> {
  readonly sockets: Set<Socket> = new Set();
  readonly #hostAddress: string;
  #allocated = 0;

  constructor(hostAddress: string) {
    this.#hostAddress = hostAddress;
  }

  allocate(): number {
    for (;;) {
      const port = FIRST_EPHEMERAL_PORT + (this.#allocated++ % EPHEMERAL_PORTS);
      if (this.#on(port).length === 0) return port;
    }
  }

  /** The error with which Linux refuses a binding, if any. */
  check(wanted: PortBinding): 'EADDRINUSE' | 'EADDRNOTAVAIL' | undefined {
    if (!isLoopback(wanted.address) && wanted.address !== this.#hostAddress) return 'EADDRNOTAVAIL';
    const conflicts = (other: PortBinding): boolean =>
      !(other.isShared && wanted.isShared) && (receives(other, wanted.address) || receives(wanted, other.address));
    return this.#on(wanted.port).some(conflicts) ? 'EADDRINUSE' : undefined;
  }

  /** The sockets that match a destination best, oldest first. */
  find({ address, port }: SocketAddress, isEligible: (socket: Socket) => boolean = () => true): readonly Socket[] {
    const matches = this.#on(port).filter((socket) => receives(socket, address) && isEligible(socket));
    const exact = matches.filter((socket) => !isWildcard(socket.address));
    return exact.length > 0 ? exact : matches;
  }

  #on(port: number): readonly Socket[] {
    return [...this.sockets].filter((socket) => socket.port === port);
  }
}
