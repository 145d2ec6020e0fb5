import { once } from 'node:events';
import { ServiceError } from '../../../definition/tests/service-error.ts';
import type { Host } from '../driver/host.ts';
import type { Endpoint } from '../driver/sockets.ts';
import { PORT_ADVICE } from './advice.ts';
import type { HostFiles } from './host-files.ts';
import { FIRST_EPHEMERAL, isFree, LOOPBACK, reservePort, WILDCARD } from './ports.ts';
import { connectDirectly } from './redirect.ts';
import type { OwnedSocket } from './socket-table.ts';

/**
 * Where the ports of one host really are. A port leads somewhere only if the server there is known to be the host's, so
 * that no traffic reaches another process that happens to have the same port.
 */
export class HostPorts {
  readonly #host: Host;
  readonly #bind: string;
  readonly #files: HostFiles;
  /** The real ports that its programs were told to use. */
  readonly #assigned = new Map<number, number>();
  /** The addresses of its listening sockets by real port, and the processes that it had when they were seen. */
  #seen = { addresses: new Map<number, string>(), groups: '' };

  /** @throws ServiceError if one of the fixed ports is in use */
  constructor(host: Host, bind: string, files: HostFiles, fixedPorts: readonly number[]) {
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

  /** The ports on which it listens or is expected to. */
  get known(): readonly number[] {
    const fixed = [...this.#seen.addresses.keys()].filter((port) => !this.realPorts.includes(port));
    return [...new Set([...this.#files.readPorts().keys(), ...this.#assigned.keys(), ...fixed])];
  }

  /** The real port on which a program must listen in place of this one. */
  assign(port: number): number {
    if (!this.#assigned.has(port)) this.#assigned.set(port, reservePort());
    return this.#assigned.get(port)!;
  }

  /** Takes note of the machine's listening sockets. @throws ServiceError if another process shares one of its ports */
  update(listeners: readonly OwnedSocket[]): void {
    const isOwn = ({ host, address }: OwnedSocket): boolean =>
      host === this.#host.name || (address === this.#bind && address !== LOOPBACK);
    // Runtimes and build tools open private ports for their own purposes.
    const own = listeners.filter(
      (one) => isOwn(one) && one.address !== '::1' && (one.port < FIRST_EPHEMERAL || one.address !== LOOPBACK),
    );
    const reached = ({ address }: Endpoint): string => (address === WILDCARD ? LOOPBACK : address);
    const addresses = new Map(own.map((one) => [one.port, reached(one)]));
    const rival = listeners.find((one) => !isOwn(one) && addresses.get(one.port) === reached(one));
    if (rival !== undefined && !this.realPorts.includes(rival.port)) throw this.#conflict(rival.port);
    this.#seen = { addresses, groups: this.#host.groups.join() };
  }

  endpointOf(port: number): Endpoint | undefined {
    const redirected = this.#files.readPorts().get(port);
    if (redirected !== undefined) return { address: LOOPBACK, port: redirected };
    const { addresses, groups } = this.#seen;
    // Since the last look, the server may have exited, and another process may have taken its port.
    if (addresses.has(port) && groups === this.#host.groups.join()) return { address: addresses.get(port)!, port };
    const real = this.#assigned.get(port);
    return real === undefined ? undefined : { address: addresses.get(real) ?? LOOPBACK, port: real };
  }

  /** Whether one of its known ports accepts a connection. */
  async accepts(): Promise<boolean> {
    for (const { address, port } of this.known.flatMap((known) => this.endpointOf(known) ?? [])) {
      const probe = connectDirectly(address, port);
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
