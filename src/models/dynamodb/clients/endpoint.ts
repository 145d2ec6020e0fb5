import { Component } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import { DNS_CACHE_MICROS, RESOLVE_MICROS } from '../servers/config.ts';
import { controlPlaneOf } from '../servers/control-plane.ts';
import type { DynamodbMessage, Resolve } from '../servers/messages.ts';

interface EndpointContext {
  readonly host: Host<DynamodbMessage>;
  readonly region: string;
  /** The server in the client's own zone, which it prefers. */
  readonly home: string;
}

/** A region's endpoint. The client looks up the endpoint's addresses in DNS and caches them. */
export class Endpoint extends Component<EndpointContext> {
  /** Every address that DNS has ever returned. Health checks may remove a server that can still answer reads. */
  readonly seen: Set<string> = new Set();
  readonly #control = controlPlaneOf(this.region);
  #addresses: readonly string[] = [];
  #expiresAt = -Infinity;

  /** Returns the endpoint's addresses, nearest first. If DNS does not answer, returns the last known addresses. */
  *resolve(): Task<readonly string[]> {
    const now = this.host.now();
    if (now < this.#expiresAt) return this.#addresses;
    const message: Resolve = { kind: 'resolve' };
    const addresses = yield* this.host.call(this.#control, message, RESOLVE_MICROS);
    if (addresses === undefined) return this.#addresses;
    for (const address of addresses) this.seen.add(address);
    const isNear = (address: string): boolean => address === this.home;
    this.#addresses = [...addresses.filter(isNear), ...addresses.filter((address) => !isNear(address))];
    if (addresses.length > 0) this.#expiresAt = now + DNS_CACHE_MICROS;
    return this.#addresses;
  }
}
