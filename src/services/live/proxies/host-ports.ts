import { once } from 'node:events';
import { ServiceError } from '../../definition/tests/service-error.ts';
import type { RunningHost } from '../driver/host.ts';
import type { SocketEndpoint } from '../driver/sockets.ts';
import { PORT_ADVICE } from './advice.ts';
import type { ProxiedFiles } from './host-files.ts';
import { FIRST_EPHEMERAL, isFree, LOOPBACK, reservePort, WILDCARD } from './ports.ts';
import { connectDirectly } from './redirect.ts';
import type { OwnedSocket } from './socket-table.ts';

/**
 * Maps a host's ports to real endpoints. A port is routed only if the server behind it is known to belong to the host,
 * so that traffic never reaches an unrelated process on the same port.
 */
export class HostPorts {
  readonly #host: RunningHost;
  readonly #bind: string;
  readonly #files: ProxiedFiles;
  /** The real ports assigned to the host's programs. */
  readonly #assigned = new Map<number, number>();
  /** The host's listening addresses by real port, and its processes at the time of that scan. */
  #seen = { addresses: new Map<number, string>(), groups: '' };

  /** @throws ServiceError if one of the fixed ports is in use */
  constructor(host: RunningHost, bind: string, files: ProxiedFiles, fixedPorts: readonly number[]) {
    this.#host = host;
    this.#bind = bind;
    this.#files = files;
    for (const port of fixedPorts) {
      if (!isFree(port)) throw this.#conflict(port);
      this.#assigned.set(port, port);
    }
  }

  get realPorts(): readonly number[] {
    return [...this.#assigned.values()];
  }

  /** The ports that the host listens on, or is expected to. */
  get known(): readonly number[] {
    const fixed = [...this.#seen.addresses.keys()].filter((port) => !this.realPorts.includes(port));
    return [...new Set([...this.#files.readPorts().keys(), ...this.#assigned.keys(), ...fixed])];
  }

  /** Returns the real port that a program must listen on instead of `port`. */
  assign(port: number): number {
    if (!this.#assigned.has(port)) this.#assigned.set(port, reservePort());
    return this.#assigned.get(port)!;
  }

  /**
   * Updates the mapping from the machine's listening sockets.
   *
   * @throws ServiceError if another process shares one of the host's ports
   */
  update(listeners: readonly OwnedSocket[]): void {
    const isOwn = ({ host, address }: OwnedSocket): boolean =>
      host === this.#host.name || (address === this.#bind && address !== LOOPBACK);
    // Ignore ephemeral loopback ports, which runtimes and build tools open for their own use.
    const own = listeners.filter(
      (one) => isOwn(one) && one.address !== '::1' && (one.port < FIRST_EPHEMERAL || one.address !== LOOPBACK),
    );
    const reached = ({ address }: SocketEndpoint): string => (address === WILDCARD ? LOOPBACK : address);
    const addresses = new Map(own.map((one) => [one.port, reached(one)]));
    const rival = listeners.find((one) => !isOwn(one) && addresses.get(one.port) === reached(one));
    if (rival !== undefined && !this.realPorts.includes(rival.port)) throw this.#conflict(rival.port);
    this.#seen = { addresses, groups: this.#host.groups.join() };
  }

  endpointOf(port: number): SocketEndpoint | undefined {
    const redirected = this.#files.readPorts().get(port);
    if (redirected !== undefined) return { address: LOOPBACK, port: redirected };
    const { addresses, groups } = this.#seen;
    // Trust the last scan only if the host's processes are unchanged. Otherwise the server may have exited, and another
    // process may have taken its port.
    if (addresses.has(port) && groups === this.#host.groups.join()) return { address: addresses.get(port)!, port };
    const real = this.#assigned.get(port);
    return real === undefined ? undefined : { address: addresses.get(real) ?? LOOPBACK, port: real };
  }

  /** Whether a port accepts a connection; by default, any of the host's known ports. */
  async accepts(only?: number): Promise<boolean> {
    const ports = only === undefined ? this.known : [only];
    for (const endpoint of ports.flatMap((known) => this.endpointOf(known) ?? [])) {
      const probe = connectDirectly(endpoint);
      const [result] = await Promise.allSettled([once(probe, 'connect')]);
      probe.destroy();
      if (result.status === 'fulfilled') return true;
    }
    return false;
  }

  #conflict(port: number): Error {
    return new ServiceError(`${this.#host.name}: port ${port} is in use by another process. ${PORT_ADVICE}`);
  }
}
