import { adviseOnStore, OTHER_STORES } from '../../definition/nodes/known-packages.ts';
import type { ConnectionHandler } from '../../definition/nodes/node-implementation.ts';
import { mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { Node } from '../../simulation/node.ts';
import type { Segment } from '../../simulation/operating-system.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Timer } from '../../simulation/timer.ts';
import { addressOf, findHost, isLoopback, LOOPBACK_ADDRESS } from './addresses.ts';
import { Endpoint, type EndpointAddress, type EndpointOwner } from './endpoint.ts';

const FIRST_EPHEMERAL_PORT = 32_768;
const HTTP_PORT = 80;
const HTTPS_PORT = 443;
const LOOKUP_MICROS = 100;
const TCP_TIMER = purposeOf('TCP timer');
const SPLIT = purposeOf('split of a segment');

export type Acceptor = (endpoint: Endpoint) => ConnectionHandler;

/**
 * The TCP stack of a host, over the kernel's datagrams. It lasts for the whole run, like an operating system: it
 * completes handshakes while the program is paused, and closes or refuses connections when the program is dead.
 *
 * Acknowledgements and keep-alive probes are not messages. They take effect at once, unless their link is cut.
 */
export class TcpStack implements EndpointOwner {
  /** The number of segments that this host has sent. */
  sent = 0;
  readonly #simulation: Simulation;
  readonly #node: Node;
  readonly #stacks: ReadonlyMap<string, TcpStack>;
  /** Closed endpoints stay, so that a late duplicate never opens its connection again. */
  readonly #endpoints = new Map<string, Endpoint>();
  readonly #listeners = new Map<number, Acceptor>();
  readonly #unflushed = new Set<Endpoint>();
  readonly #everListened = new Set<number>();
  /** The first host that was refused on each port. */
  readonly #refused = new Map<number, string>();
  readonly #aliases: ReadonlyMap<string, string>;
  /** The names that this host has failed to resolve. */
  readonly unresolved: Set<string> = new Set();
  /** The ports on which a supervised program has listened only for its own host. */
  readonly loopbackPorts: Set<number> = new Set();
  #program: ((action: () => void) => void) | undefined = undefined;
  #nextPort = FIRST_EPHEMERAL_PORT;
  #isPowered = true;
  #isBatching = false;
  #hasAccepted = false;

  /**
   * @param stacks the stacks of all hosts, by name
   * @param aliases the hosts that fake outside services, by their further names
   */
  constructor(
    simulation: Simulation,
    node: Node,
    stacks: ReadonlyMap<string, TcpStack>,
    aliases: ReadonlyMap<string, string>,
  ) {
    this.#aliases = aliases;
    this.#simulation = simulation;
    this.#node = node;
    this.#stacks = stacks;
  }

  /** Whether any boot has accepted a connection, other than those of hooks. */
  get hasAccepted(): boolean {
    return this.#hasAccepted;
  }

  /** The open connections that the program has made, each with the other end unless that is gone. */
  outgoing(): readonly (readonly [own: Endpoint, server: Endpoint | undefined])[] {
    return [...this.#endpoints.values()]
      .filter(({ address, isReceiving }) => !address.isServer && isReceiving)
      .map((endpoint) => [endpoint, this.#peerOf(endpoint)]);
  }

  get isListening(): boolean {
    return this.#listeners.size > 0;
  }

  /** A sentence for each port that a host has connected to, but on which no boot has listened. */
  describeWrongPorts(): readonly string[] {
    const { name } = this.#node;
    const ports = [...this.#everListened].join(', ');
    const hint = ports === '' ? `${name} never listens.` : `${name} listens on port ${ports}.`;
    return [...this.#refused]
      .filter(([port]) => !this.#everListened.has(port))
      .map(([port, peer]) => {
        if (this.loopbackPorts.has(port))
          return `Connections to ${name}:${port} are refused: it listens on 127.0.0.1. Make it listen on 0.0.0.0.`;
        const store = OTHER_STORES.find((each) => each.port === port);
        const advice = store && `That is the port of ${store.name}. ${adviseOnStore(store)}`;
        return peer === name
          ? `${name} connects to localhost:${port}, where nothing listens. ${advice ?? "Give it the other node's host name in env."}`
          : `Connections to ${name}:${port} are refused: ${hint}${advice === undefined ? '' : ` ${advice}`}`;
      });
  }

  /** Attaches a new boot of the program. `schedule` runs an action as one of its events. */
  boot(schedule: (action: () => void) => void): void {
    this.#program = schedule;
    this.#isPowered = true;
  }

  /** Closes the sockets of a killed program. Data that it has written is still delivered. */
  kill(): void {
    this.#program = undefined;
    this.#listeners.clear();
    for (const endpoint of this.#endpoints.values()) endpoint.close();
  }

  /** Forgets all connections without a message, which leaves their peers half-open. */
  losePower(): void {
    this.#isPowered = false;
    for (const endpoint of this.#endpoints.values()) endpoint.abort();
  }

  /** Breaks the connections to some hosts at this end. Returns whether there were any. */
  reset(isAffected: (peer: string) => boolean): boolean {
    const affected = [...this.#endpoints.values()].filter(({ peer }) => isAffected(peer));
    for (const endpoint of affected) endpoint.abort('ECONNRESET');
    return affected.length > 0;
  }

  /** The address of a host; undefined for an unknown name. */
  lookup(name: string): string | undefined {
    const host = this.#resolve(name);
    return isLoopback(name) ? LOOPBACK_ADDRESS : host && addressOf(host);
  }

  allocatePort(): number {
    return this.#nextPort++;
  }

  listen(port: number, accept: Acceptor): () => void {
    if (this.#listeners.has(port)) {
      const details = { code: 'EADDRINUSE', syscall: 'listen', port };
      throw Object.assign(new Error(`listen EADDRINUSE: address already in use :::${port}`), details);
    }
    this.#listeners.set(port, accept);
    this.#everListened.add(port);
    return () => void (this.#listeners.get(port) === accept && this.#listeners.delete(port));
  }

  connect(host: string, wanted: number, handler: ConnectionHandler): Endpoint {
    const peer = this.#resolve(host)?.name;
    // TLS is left out, so a fake's one server gets both kinds of requests.
    const port = wanted === HTTPS_PORT && [...this.#aliases.values()].includes(peer ?? '') ? HTTP_PORT : wanted;
    const connection = `${this.#node.name}:${this.allocatePort()}`;
    const endpoint = this.#add({ connection, peer: peer ?? host, port, isServer: false });
    endpoint.handler = handler;
    if (peer === undefined) this.after(LOOKUP_MICROS, () => endpoint.abort('ENOTFOUND'));
    else endpoint.open();
    return endpoint;
  }

  #resolve(name: string): Node | undefined {
    const host = findHost(this.#simulation.nodes, this.#node, this.#aliases.get(name.toLowerCase()) ?? name);
    if (host === undefined) this.unresolved.add(name);
    return host;
  }

  /** Runs an event of the program, and sends its writes afterwards. */
  batch(event: () => void): void {
    this.#isBatching = true;
    event();
    this.#isBatching = false;
    for (const endpoint of this.#unflushed) this.#flush(endpoint);
    this.#unflushed.clear();
  }

  receive(from: string, segment: Segment): void {
    if (!this.#isPowered) return;
    const { connection, port, isFromServer } = segment;
    const endpoint = this.#endpoints.get(keyOf(connection, !isFromServer));
    const wasAborted = endpoint?.isAborted === true;
    if (endpoint !== undefined) endpoint.receive(segment);
    else this.#answerSyn({ connection, peer: from, port, isServer: true }, segment);
    const receiver = this.#endpoints.get(keyOf(connection, !isFromServer));
    if (receiver !== undefined && !wasAborted && !this.#isCut(this.#node.name, from))
      this.#peerOf(receiver)?.acknowledge(receiver.received);
  }

  send(to: string, segment: Segment): void {
    this.sent++;
    this.#simulation.kernel.network.send(this.#node, this.#simulation.nodeNamed(to), segment);
  }

  hitsReply(to: string, share: 'lossPerMillion' | 'breakPerMillion'): boolean {
    return this.#simulation.kernel.network.hitsReply(this.#node, this.#simulation.nodeNamed(to), share);
  }

  random(): (bound: number) => number {
    const { kernel } = this.#simulation;
    const label = kernel.nextLabel();
    let draws = 0;
    return (bound) => kernel.random.below(bound, label, SPLIT + draws++);
  }

  after(micros: number, action: () => void): Timer {
    const { kernel } = this.#simulation;
    return kernel.scheduleTimer(undefined, micros, mix(kernel.nextLabel(), TCP_TIMER), action);
  }

  notify(action: () => void): void {
    this.#program?.(action);
  }

  flushLater(endpoint: Endpoint): void {
    if (this.#isBatching) this.#unflushed.add(endpoint);
    else this.#flush(endpoint);
  }

  probe(endpoint: Endpoint): 'alive' | 'reset' | 'silent' {
    const { peer } = endpoint;
    const { name } = this.#node;
    const stack = this.#stacks.get(peer);
    if (stack === undefined || !stack.#isPowered || this.#isCut(name, peer) || this.#isCut(peer, name)) return 'silent';
    return this.#peerOf(endpoint)?.isAborted === false ? 'alive' : 'reset';
  }

  #flush(endpoint: Endpoint): void {
    // The program dies of a failed disk write, so nothing that it has written since may leave the host.
    if (this.#node.isFailing) endpoint.abort();
    else endpoint.flush();
  }

  #answerSyn(address: EndpointAddress, segment: Segment): void {
    const endpoint = this.#add(address);
    const accept = this.#listeners.get(address.port);
    if (accept === undefined && !this.#refused.has(address.port)) this.#refused.set(address.port, address.peer);
    if (accept === undefined || segment.kind !== 'syn') return endpoint.reset();
    this.#hasAccepted ||= address.peer !== this.#simulation.kernel.network.spared;
    endpoint.receive(segment);
    endpoint.open();
    this.notify(() => {
      if (this.#listeners.get(address.port) === accept) endpoint.handler = accept(endpoint);
      else endpoint.reset();
    });
  }

  #add(address: EndpointAddress): Endpoint {
    const endpoint = new Endpoint(this, address);
    this.#endpoints.set(keyOf(address.connection, address.isServer), endpoint);
    return endpoint;
  }

  #peerOf({ address: { peer, connection, isServer } }: Endpoint): Endpoint | undefined {
    const stack = this.#stacks.get(peer);
    return stack && stack.#endpoints.get(keyOf(connection, !isServer));
  }

  #isCut(from: string, to: string): boolean {
    return this.#simulation.kernel.network.isCut(from, to);
  }
}

/** Both ends of a loopback connection are in one stack. */
function keyOf(connection: string, isServer: boolean): string {
  return isServer ? `${connection} server` : connection;
}
