import { CLIENTS } from '../../../nemesis/partition-shapes.ts';
import { quoted } from '../../../support/shell-words.ts';
import { OWN_PORTS, type ProcessCommand } from '../../definition/nodes/live-role.ts';
import { roleOf, type Test } from '../../definition/tests/test.ts';
import type { RunningHost } from '../driver/host.ts';
import { amountFor, dropRules, type LiveDisturbance, type LiveNetwork, replaceTable } from '../driver/network.ts';
import type { SocketEndpoint } from '../driver/sockets.ts';
import { resolveNames } from '../proxies/redirect.ts';
import type { RemoteMachine } from './remote-machine.ts';

/** The handle of our qdisc. `tc` won't add it to an interface that already has a custom qdisc. */
const QDISC = 'cac';
/** We cannot see whether a remote process is idle, so a Node program gets this many polls to start listening. */
const SETTLE_POLLS = 50;

interface Socket {
  readonly protocol: string;
  readonly isListening: boolean;
  /** Whether the socket belongs to one of the run's processes. */
  readonly isOurs: boolean;
  readonly local: SocketEndpoint;
  readonly peer: SocketEndpoint;
}

/** What we know about one machine's network. */
interface Site {
  readonly machine: RemoteMachine;
  readonly device: string;
  /** The machine's address, plus any other source addresses that it uses to reach other hosts. */
  readonly addresses: readonly string[];
  /** The sockets that existed before the run. */
  readonly foreign: readonly Socket[];
  /**
   * Every port that our servers have listened on. Closed ports are kept, because a server may restart during a fault.
   */
  readonly serverPorts: Set<number>;
  /** The delays for which a traffic class exists, in microseconds. */
  readonly delays: number[];
  hasConnected: boolean;
}

/**
 * The real network between remote machines. Faults are rules in our own nftables table on each machine.
 *
 * A fault must not cut our own connection to a machine, and the user's `via` command may use any port, tunnel or jump
 * host. The rules therefore exempt every service and connection that existed before the run.
 *
 * NAT may hide the clients' address, so any peer that uses one of our server ports and isn't a host counts as a client.
 */
export class RemoteNetwork implements LiveNetwork {
  readonly #test: Test;
  readonly #machines: ReadonlyMap<string, RemoteMachine>;
  readonly #sites = new Map<string, Site>();
  /**
   * How many times `hasSettled` has been called, keyed by the host's process ids so that a restart resets the count.
   */
  readonly #polls = new Map<string, number>();

  constructor(test: Test, machines: ReadonlyMap<string, RemoteMachine>) {
    this.#test = test;
    this.#machines = machines;
  }

  async open(): Promise<void> {
    const machines = [...this.#machines.values()];
    resolveNames(new Map(machines.map(({ name, address }) => [name, address])));
    await Promise.all(machines.map((machine) => machine.open()));
    await Promise.all(machines.map(async (machine) => this.#sites.set(machine.name, await join(machine, machines))));
  }

  addressesOf(host: string): ReturnType<LiveNetwork['addressesOf']> {
    const { address } = this.#machines.get(host)!;
    return { address, bind: address, ...OWN_PORTS };
  }

  prefixOf(): readonly string[] {
    return [];
  }

  adapt(host: string, commands: readonly ProcessCommand[]): readonly ProcessCommand[] {
    const { front } = this.#test.nodes[roleOf(this.#test, host)]!.live!;
    return [...commands, ...(front ? [{ argv: front.argv, env: {}, cwd: 'data' }] : [])].map((command) => ({
      ...command,
      argv: command.argv.map((word) => (word === process.execPath ? 'node' : word)),
    }));
  }

  async isListening(host: string, port?: number): Promise<boolean> {
    const site = this.#sites.get(host)!;
    const sockets = (await socketsOn(site.machine)).filter(({ isOurs }) => isOurs);
    for (const { isListening, local } of sockets) if (isListening) site.serverPorts.add(local.port);
    site.hasConnected = sockets.some(({ peer }) => (this.hostAt(host, peer) ?? host) !== host);
    return sockets.some(
      ({ isListening, protocol, local }) => isListening && protocol === 'tcp' && local.port === (port ?? local.port),
    );
  }

  hasSettled({ groups }: RunningHost): boolean {
    const polls = (this.#polls.get(groups.join()) ?? 0) + 1;
    this.#polls.set(groups.join(), polls);
    return polls >= SETTLE_POLLS;
  }

  hasConnected(host: string): boolean {
    return this.#sites.get(host)!.hasConnected;
  }

  hostAt(_caller: string, { address }: SocketEndpoint): string | undefined {
    return [...this.#sites.values()].find(({ addresses }) => addresses.includes(address))?.machine.name;
  }

  async refresh(): Promise<void> {
    await Promise.all([...this.#sites.keys()].map((host) => this.isListening(host)));
  }

  async disturb(disturbances: readonly LiveDisturbance[]): Promise<void> {
    await this.refresh();
    await Promise.all([...this.#sites.values()].map((site) => this.#filter(site, disturbances)));
  }

  async #filter(site: Site, disturbances: readonly LiveDisturbance[]): Promise<void> {
    const { name } = site.machine;
    const input = ['iif lo accept', ...this.#spare(site, 'd', 's')];
    const output = ['oif lo accept', ...this.#spare(site, 's', 'd')];
    const peers = [...this.#sites.keys(), ...(site.serverPorts.size > 0 ? [CLIENTS] : [])];
    for (const peer of peers.filter((other) => other !== name)) {
      const outgoing = this.#match(site, peer, 's', 'd');
      input.push(...dropRules(this.#match(site, peer, 'd', 's'), [peer, name], disturbances));
      // We must not change the controller's network, so the machine also applies the clients' half of each fault.
      if (peer === CLIENTS) output.push(...dropRules(outgoing, [name, peer], disturbances));
      const oneWay = Math.max(...[name, peer].map((end) => amountFor(end, disturbances, 'delayMicros')));
      const micros = peer === CLIENTS ? 2 * oneWay : oneWay;
      if (micros > 0) output.push(`${outgoing} meta priority set ${await delayClass(site, micros)}`);
    }
    await site.machine.control(`echo ${quoted(replaceTable({ input, output }))} | nft -f -`);
  }

  /**
   * Builds an nftables expression that matches packets between a machine (`here`) and a peer (`there`), in one
   * direction.
   */
  #match({ serverPorts }: Site, peer: string, here: End, there: End): string {
    if (peer !== CLIENTS) return `ip ${there}addr ${setOf(this.#sites.get(peer)!.addresses)}`;
    const hosts = [...this.#sites.values()].flatMap(({ addresses }) => addresses);
    return `ip ${there}addr != ${setOf(hosts)} meta l4proto { tcp, udp } th ${here}port ${setOf(serverPorts)}`;
  }

  /**
   * Builds rules that exempt pre-existing sockets from faults. "accept" only ends our chain, so the machine's firewall
   * still applies.
   */
  #spare(site: Site, here: End, there: End): readonly string[] {
    return [...this.#sites.values()].flatMap((owner) =>
      owner.foreign.flatMap(({ protocol, isListening, local, peer }) => {
        const [own, other] = owner === site ? [here, there] : [there, here];
        const socket = `ip ${own}addr ${setOf(owner.addresses)} ${protocol} ${own}port ${local.port}`;
        if (isListening) return `${socket} accept`;
        return this.hostAt(owner.machine.name, peer) ? `${socket} ${protocol} ${other}port ${peer.port} accept` : [];
      }),
    );
  }
}

/** The source or the destination of a packet, as in `saddr` and `dport`. */
type End = 's' | 'd';

function setOf(items: Iterable<string | number>): string {
  return `{ ${[...new Set(items)].join(', ')} }`;
}

/** Makes the host names resolve within the session, and surveys the machine's network. */
async function join(machine: RemoteMachine, all: readonly RemoteMachine[]): Promise<Site> {
  const names = all.map(({ name, address }) => `${address} ${name}`).join('\n');
  // Debian maps a machine's own name to a loopback address, which would hide our entry from some resolvers.
  await machine.control(`
    { echo ${quoted(names)}; sed '/^127\\.0\\.1\\.1/d' /etc/hosts; } > hosts
    chmod 644 hosts
    mount --bind hosts /etc/hosts`);
  const routes = await machine.control(all.map(({ address }) => `ip route get ${address}`).join('\n'));
  const [, device = ''] = (await machine.control(`ip -o address show to ${machine.address}`)).split(/\s+/);
  return {
    machine,
    device,
    addresses: [machine.address, ...(routes.match(/(?<=src )\S+/g) ?? [])],
    foreign: await socketsOn(machine),
    serverPorts: new Set(),
    delays: [],
    hasConnected: false,
  };
}

/** The connections of a machine, and the listening sockets that can be reached at its address. */
async function socketsOn(machine: RemoteMachine): Promise<readonly Socket[]> {
  const table = await machine.control('ss -Hntup state listening state unconnected state established');
  const rows = table.matchAll(/^(tcp|udp) +(\S+) +\d+ +\d+ +(\S+) +(\S+)(.*)/gm);
  return Array.from(rows, ([, protocol = '', state, local = '', peer = '', owner = '']) => ({
    protocol,
    isListening: state !== 'ESTAB',
    // Inside the session, `ss` shows process ids only for our own processes.
    isOurs: owner.includes('pid='),
    local: parseEndpoint(local),
    peer: parseEndpoint(peer),
  })).filter(({ isListening, local }) => !isListening || ['*', '0.0.0.0', machine.address].includes(local.address));
}

function parseEndpoint(text: string): SocketEndpoint {
  return { address: /^\*|\d+(\.\d+){3}/.exec(text)?.[0] ?? text, port: Number(text.split(':').at(-1)) };
}

/**
 * Returns the traffic class that delays packets by `micros`, creating it if needed. Unclassified packets are not
 * delayed.
 */
async function delayClass({ machine, device, delays }: Site, micros: number): Promise<string> {
  const root = `dev ${device} root handle ${QDISC}:`;
  if (delays.length === 0) await machine.control(`tc qdisc add ${root} htb; on_cleanup 'tc qdisc delete ${root}'`);
  if (!delays.includes(micros)) {
    const id = `${QDISC}:${delays.push(micros)}`;
    await machine.control(`
      tc class add dev ${device} parent ${QDISC}: classid ${id} htb rate 10gbit burst 1m cburst 1m quantum 65536
      tc qdisc add dev ${device} parent ${id} netem delay ${micros}us limit 100000`);
  }
  return `${QDISC}:${delays.indexOf(micros) + 1}`;
}
