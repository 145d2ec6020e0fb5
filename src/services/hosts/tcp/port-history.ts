import type { SocketAddress } from '../../../simulation/operating-system.ts';
import { adviseOnStore, OTHER_STORES } from '../../definition/nodes/known-packages.ts';
import { ANY_IPV6, isIpv6 } from './addresses.ts';
import { type Binding, covers } from './port-table.ts';

/**
 * Records where a host listened and where it refused connections during a run, to help diagnose a wrong port or
 * address.
 */
export class PortHistory {
  readonly #host: string;
  readonly #listened: Binding[] = [];
  /** The first refusal at each address and port. */
  readonly #refused = new Map<string, SocketAddress & { readonly peer: string }>();

  constructor(host: string) {
    this.#host = host;
  }

  addListener({ address, port, isIpv6Only = false }: Binding): void {
    this.#listened.push({ address, port, isIpv6Only });
  }

  addRefusal(peer: string, { address, port }: SocketAddress): void {
    const key = `${address} ${port}`;
    if (!this.#refused.has(key)) this.#refused.set(key, { address, port, peer });
  }

  /** The listeners that were not reachable at an address, such as `127.0.0.1:80`. */
  hiddenFrom(destination: string): readonly string[] {
    return this.#listened
      .filter((binding) => !covers(binding, destination))
      .map(({ address, port }) => (isIpv6(address) ? `[${address}]:${port}` : `${address}:${port}`));
  }

  /** Describes each refused destination on this host that it never listened on during the run. */
  describeRefusals(): readonly string[] {
    const name = this.#host;
    const ports = [...new Set(this.#listened.map(({ port }) => port))].join(', ');
    const hint = ports === '' ? `${name} never listens.` : `${name} listens on port ${ports}.`;
    return [...this.#refused.values()].flatMap(({ address, port, peer }) => {
      const listeners = this.#listened.filter((binding) => binding.port === port);
      if (listeners.some((binding) => covers(binding, address))) return [];
      if (listeners[0] !== undefined) {
        const bound = listeners[0].address === ANY_IPV6 ? 'IPv6 only' : listeners[0].address;
        return peer === name
          ? `${name} connects to port ${port} of ${address}, but listens on ${bound}.`
          : `Connections to ${name}:${port} are refused: it listens on ${bound}. Make it listen on 0.0.0.0.`;
      }
      const store = OTHER_STORES.find((each) => each.port === port);
      const advice = store && `That is the port of ${store.name}. ${adviseOnStore(store)}`;
      return peer === name
        ? `${name} connects to localhost:${port}, where nothing listens. ${advice ?? "Give it the other node's host name in env."}`
        : `Connections to ${name}:${port} are refused: ${hint}${advice === undefined ? '' : ` ${advice}`}`;
    });
  }
}
