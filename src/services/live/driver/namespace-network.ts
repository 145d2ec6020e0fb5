import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLIENTS } from '../../../nemesis/partition-shapes.ts';
import { OWN_PORTS, type ProcessCommand } from '../../definition/nodes/live-role.ts';
import { aliasesOf, allHosts, roleOf, type Test } from '../../definition/tests/test.ts';
import { isBusy, runProgram } from '../../support/processes.ts';
import { tlsFront } from '../aliases.ts';
import type { RunningHost } from './host.ts';
import { amountFor, dropRules, type LiveDisturbance, type LiveNetwork, randomShare, replaceTable } from './network.ts';
import { type SocketEndpoint, socketsOf } from './sockets.ts';

const SUBNET = '10.77.0';
const CLIENTS_ADDRESS = `${SUBNET}.254`;
/** No fault cuts the links to this address. */
const NAME_SERVER = `${SUBNET}.253`;
const RESOLVER = '/etc/resolv.conf';
/** Aborts the connections that match a filter. Their peers receive a reset. */
const ABORT = ['ss', '--kill', '--tcp', '--numeric'];

/** After this many idle polls, we assume that a program has started and will never listen. */
const IDLE_POLLS = 15;
const HOLD_POLL_MILLIS = 500;

const HEADER_BYTES = 12;
const TYPE_A = 1;
/** A response with recursion available and the code NXDOMAIN (RFC 1035, section 4.1.1). */
const NO_SUCH_NAME = 0x8183;

/**
 * A network namespace for each host, connected by a bridge in the namespace of the clients. Faults are packet filters
 * and queueing disciplines, so servers need no configuration, and each direction can be cut separately.
 */
export class NamespaceNetwork implements LiveNetwork {
  readonly #hosts: readonly string[];
  readonly #folder: string;
  readonly #test: Test;
  readonly #onUnknown: (name: string) => void;
  /** Keyed by the host's process ids. */
  readonly #idlePolls = new Map<string, number>();
  /** For each host, a sleeping process that keeps its namespace alive. */
  readonly #holders = new Map<string, number>();
  readonly #rules = new Map<string, string>();
  readonly #losingReplies = new Set<string>();
  readonly #delays = new Map<string, number>();

  /** @param onUnknown called for each name that a process fails to resolve */
  constructor(test: Test, folder: string, onUnknown: (name: string) => void) {
    this.#test = test;
    this.#onUnknown = onUnknown;
    this.#hosts = allHosts(test);
    this.#folder = folder;
  }

  async open(): Promise<void> {
    const names = join(this.#folder, 'hosts.txt');
    const aliases = aliasesOf(this.#test);
    const entries = [...this.#hosts, ...aliases.keys()].map(
      (name) => `${this.#addressOf(aliases.get(name) ?? name)} ${name}\n`,
    );
    writeFileSync(names, entries.join('') + readFileSync('/etc/hosts', 'utf8'));
    await runProgram(['mount', '--bind', names, '/etc/hosts']);
    await this.#ip(CLIENTS, [
      'link set lo up',
      'link add br0 up type bridge',
      `addr add ${CLIENTS_ADDRESS}/24 dev br0`,
    ]);
    // The name server reports unknown host names. Skip it if there are only stores, whose internal lookups aren't worth
    // reporting.
    const hasServices = Object.values(this.#test.nodes).some(({ isStore }) => isStore !== true);
    if (hasServices && existsSync(RESOLVER)) await this.#serveNames();
    await Promise.all(this.#hosts.map((host) => this.#join(host)));
  }

  async #serveNames(): Promise<void> {
    const settings = join(this.#folder, 'resolv.conf');
    writeFileSync(settings, `nameserver ${NAME_SERVER}\nsearch .\n`);
    await runProgram(['mount', '--bind', settings, RESOLVER]);
    await this.#ip(CLIENTS, [`addr add ${NAME_SERVER}/24 dev br0`]);
    await startNameServer(NAME_SERVER, this.#onUnknown);
  }

  addressesOf(host: string): ReturnType<LiveNetwork['addressesOf']> {
    return { address: this.#addressOf(host), bind: this.#addressOf(host), ...OWN_PORTS };
  }

  prefixOf(host: string): readonly string[] {
    return host === CLIENTS ? [] : ['nsenter', `--target=${this.#holders.get(host)}`, '--net', '--uts', '--'];
  }

  adapt(host: string, commands: readonly ProcessCommand[]): readonly ProcessCommand[] {
    const { aliases, live } = this.#test.nodes[roleOf(this.#test, host)]!;
    const argv = aliases === undefined ? live?.front?.argv : tlsFront();
    return argv === undefined ? commands : [...commands, { argv, env: {}, cwd: 'data' }];
  }

  async isListening(host: string, port?: number): Promise<boolean> {
    return this.#portsOf(host).some((own) => own === (port ?? own));
  }

  hasSettled({ pids, groups }: RunningHost): boolean {
    const polls = (this.#idlePolls.get(groups.join()) ?? 0) + Number(!pids.some(isBusy));
    this.#idlePolls.set(groups.join(), polls);
    return polls >= IDLE_POLLS;
  }

  hasConnected(host: string): boolean {
    return socketsOf(this.#holders.get(host)!).some(({ peer }) => (this.hostAt(host, peer) ?? host) !== host);
  }

  /** Holds connections by dropping SYN packets, which callers retransmit. */
  async holdConnections(host: string): Promise<void> {
    const chain =
      'chain input { type filter hook input priority 0; iifname eth0 tcp flags & (syn | ack) == syn drop; }';
    await this.#on(host, ['nft', '-f', '-'], `table inet held {\n${chain}\n}\n`);
    const timer = setInterval(() => {
      if (this.#portsOf(host).length === 0) return;
      clearInterval(timer);
      void this.#on(host, ['nft', 'delete table inet held']);
    }, HOLD_POLL_MILLIS);
  }

  hostAt(_caller: string, { address }: SocketEndpoint): string | undefined {
    return this.#hosts.find((host) => this.#addressOf(host) === address);
  }

  #portsOf(host: string): readonly number[] {
    const reachable = ['0.0.0.0', this.#addressOf(host)];
    return socketsOf(this.#holders.get(host)!)
      .filter(({ state, address }) => state === 'listening' && reachable.includes(address))
      .map(({ port }) => port);
  }

  async disturb(disturbances: readonly LiveDisturbance[]): Promise<void> {
    await Promise.all([
      ...[...this.#hosts, CLIENTS].map((host) => this.#filter(host, disturbances)),
      ...this.#hosts.map((host) => this.#delay(host, amountFor(host, disturbances, 'delayMicros'))),
    ]);
  }

  async reset(host: string): Promise<void> {
    await this.#on(host, [...ABORT, `dst ${SUBNET}.0/24 and not dst ${this.#addressOf(host)}`]);
  }

  async #filter(host: string, disturbances: readonly LiveDisturbance[]): Promise<void> {
    const senders = [...this.#hosts, CLIENTS].filter((from) => from !== host);
    const input = senders.flatMap((from) => dropRules(`ip saddr ${this.#addressOf(from)}`, [from, host], disturbances));
    const perMillion = amountFor(host, disturbances, 'lostRepliesPerMillion');
    const output = (perMillion === 0 ? [] : this.#portsOf(host)).flatMap((port) => [
      // Reset the server's end instead of sending the reply.
      `oifname eth0 tcp sport ${port} tcp flags & psh == psh ${randomShare(perMillion)} reject with tcp reset`,
      // Drop bare ACKs, so that the caller retransmits its last segment and gets a reset too.
      `oifname eth0 tcp sport ${port} tcp flags == ack ip length <= 80 drop`,
    ]);
    const rules = replaceTable({ input, output });
    if (rules === this.#rules.get(host) || (!this.#rules.has(host) && input.length + output.length === 0)) return;
    this.#rules.set(host, rules);
    await this.#on(host, ['nft', '-f', '-'], rules);
    if (output.length > 0) this.#losingReplies.add(host);
    else if (this.#losingReplies.delete(host)) await this.#abortHalfOpen(host);
  }

  /**
   * Aborts connections that the server has dropped but the caller still has open. A caller that received part of a
   * reply has nothing to retransmit, so it would never get a reset.
   */
  async #abortHalfOpen(server: string): Promise<void> {
    const address = this.#addressOf(server);
    for (const caller of [...this.#hosts, CLIENTS].filter((name) => name !== server)) {
      const open = socketsOf(this.#holders.get(caller) ?? 'self').filter(
        ({ state, peer }) => state === 'established' && peer.address === address,
      );
      const peers = socketsOf(this.#holders.get(server)!).map(({ peer }) => `${peer.address}:${peer.port}`);
      const lost = open.map((socket) => `${socket.address}:${socket.port}`).filter((end) => !peers.includes(end));
      if (lost.length > 0)
        await this.#on(caller, [...ABORT, `dst ${address} and ( ${lost.map((end) => `src ${end}`).join(' or ')} )`]);
    }
  }

  async #delay(host: string, micros: number): Promise<void> {
    if (micros === (this.#delays.get(host) ?? 0)) return;
    this.#delays.set(host, micros);
    const netem = ['root', 'netem', 'delay', `${micros}us`];
    await this.#on(host, ['tc', 'qdisc', 'replace', 'dev', 'eth0', ...netem]);
    await this.#on(CLIENTS, ['tc', 'qdisc', 'replace', 'dev', this.#portOf(host), ...netem]);
  }

  async #join(host: string): Promise<void> {
    const script = 'hostname "$0"; echo; exec sleep infinity';
    const holder = spawn('unshare', ['--net', '--uts', 'sh', '-c', script, host], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await new Promise((resolve, reject) => {
      holder.stdout.once('data', resolve);
      holder.once('exit', () => reject(new Error(`cannot create the network namespace of ${host}`)));
    });
    this.#holders.set(host, holder.pid!);
    const port = this.#portOf(host);
    await this.#ip(CLIENTS, [
      `link add ${port} type veth peer name eth0 netns ${holder.pid}`,
      `link set ${port} master br0 up`,
    ]);
    await this.#ip(host, ['link set lo up', `addr add ${this.#addressOf(host)}/24 dev eth0`, 'link set eth0 up']);
  }

  #addressOf(host: string): string {
    return host === CLIENTS ? CLIENTS_ADDRESS : `${SUBNET}.${this.#hosts.indexOf(host) + 1}`;
  }

  /**
   * The interface name for the bridge's end of a host's link. It uses a number, since host names can exceed the length
   * limit.
   */
  #portOf(host: string): string {
    return `port${this.#hosts.indexOf(host) + 1}`;
  }

  #ip(host: string, commands: readonly string[]): Promise<string> {
    return this.#on(host, ['ip', '-batch', '-'], `${commands.join('\n')}\n`);
  }

  #on(host: string, argv: readonly string[], input?: string): Promise<string> {
    return runProgram([...this.prefixOf(host), ...argv], input);
  }
}

/** Starts a DNS server that rejects every name. The run's hosts are in /etc/hosts, so only unknown names reach it. */
async function startNameServer(address: string, onUnknown: (name: string) => void): Promise<void> {
  const server = createSocket('udp4').on('message', (query, sender) => {
    const labels: string[] = [];
    let at = HEADER_BYTES;
    for (; at < query.length && query[at] !== 0; at += 1 + query[at]!)
      labels.push(query.toString('latin1', at + 1, at + 1 + query[at]!));
    // The question ends with a zero byte, its type and its class.
    if (at + 5 > query.length) return;
    const reply = Buffer.from(query.subarray(0, at + 5)).fill(0, 6, HEADER_BYTES);
    reply.writeUInt16BE(NO_SUCH_NAME, 2);
    server.send(reply, sender.port, sender.address, () => undefined);
    if (query.readUInt16BE(at + 1) === TYPE_A) onUnknown(labels.join('.'));
  });
  await once(server.bind(53, address), 'listening');
}
