import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Link, Network } from './network.ts';
import { treeOf } from './server-process.ts';

/** Sender name for connections of the run's clients. */
const CLIENT = 'client';
const LISTENING = '0A';
/** Prefix of an IPv4 address in /proc/net/tcp6, for IPv6 sockets such as those of Java. */
const MAPPED = '0000000000000000FFFF0000';

/** A proxied connection between two nodes, or between clients and a node. */
interface Pipe {
  readonly from: string;
  readonly to: string;
  /** Connection from the sender to the proxy. */
  readonly near: Socket;
  /** Connection from the proxy to the server. */
  readonly far: Socket;
}

/**
 * The fallback without network namespaces: loopback addresses, and a proxy for every port on which a server listens.
 * The process that owns a connection (found in `/proc`, so on Linux only) identifies its sender. During a cut, data is
 * held back as in TCP, and new connections hang.
 */
export class ProxyNetwork implements Network {
  readonly #addresses: ReadonlyMap<string, { readonly address: string; readonly bind: string }>;
  readonly #nodeOfPid = new Map<number, string>();
  readonly #servers = new Map<string, Server>();
  readonly #pipes = new Set<Pipe>();
  #cuts: readonly Link[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(nodes: readonly string[]) {
    this.#addresses = new Map(
      nodes.map((name, i) => [name, { address: `127.77.0.${i + 1}`, bind: `127.78.0.${i + 1}` }]),
    );
    this.#timer = setInterval(() => this.#findPorts(), 50);
  }

  addressesOf(node: string): { readonly address: string; readonly bind: string } {
    return this.#addresses.get(node) ?? { address: '', bind: '' };
  }

  prefixOf(): readonly string[] {
    return [];
  }

  adopt(node: string, pid: number): void {
    this.#nodeOfPid.set(pid, node);
  }

  cut(links: readonly Link[]): void {
    this.#cuts = links;
    for (const pipe of this.#pipes) this.#apply(pipe);
  }

  close(): void {
    clearInterval(this.#timer);
    for (const server of this.#servers.values()) server.close();
    for (const { near, far } of this.#pipes) {
      near.destroy();
      far.destroy();
    }
  }

  /** Starts a proxy for each new port on which a server listens. */
  #findPorts(): void {
    const listening = socketTable().filter(({ state }) => state === LISTENING);
    for (const [node, { address, bind }] of this.#addresses)
      for (const { local, port } of listening) {
        const key = `${address}:${port}`;
        if (local !== hexAddress(bind) || this.#servers.has(key)) continue;
        const server = createServer((socket) => this.#accept(socket, node, bind, port));
        this.#servers.set(key, server);
        server.listen(port, address);
      }
  }

  #accept(near: Socket, to: string, bind: string, port: number): void {
    const far = connect(port, bind);
    const pipe: Pipe = { from: this.#ownerOf(near), to, near, far };
    this.#pipes.add(pipe);
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      one.on('data', (data) => {
        if (other.write(data)) return;
        one.pause();
        other.once('drain', () => this.#apply(pipe));
      });
      one.on('error', () => undefined);
      one.on('close', () => {
        other.destroy();
        this.#pipes.delete(pipe);
      });
    }
    this.#apply(pipe);
  }

  /** Pauses or resumes each direction of a connection, according to the current cuts. */
  #apply({ from, to, near, far }: Pipe): void {
    const isCut = (one: string, other: string): boolean => this.#cuts.some(([a, b]) => a === one && b === other);
    if (isCut(from, to)) near.pause();
    else near.resume();
    if (isCut(to, from)) far.pause();
    else far.resume();
  }

  /** The node whose process opened a connection; `client` if there is none. */
  #ownerOf({ remoteAddress = '', remotePort }: Socket): string {
    const address = hexAddress(remoteAddress);
    const inode = socketTable().find(({ local, port }) => local === address && port === remotePort)?.inode;
    for (const [pid, node] of this.#nodeOfPid) if (treeOf(pid).some((member) => ownsSocket(member, inode))) return node;
    return CLIENT;
  }
}

interface TcpSocket {
  readonly local: string;
  readonly port: number;
  readonly state: string;
  readonly inode: string;
}

/** All TCP sockets of this machine that have an IPv4 address. */
function socketTable(): readonly TcpSocket[] {
  return ['/proc/net/tcp', '/proc/net/tcp6'].filter(existsSync).flatMap((table) =>
    readFileSync(table, 'utf8')
      .trim()
      .split('\n')
      .slice(1)
      .map((line) => {
        const [, address = '', , state = '', , , , , , inode = ''] = line.trim().split(/\s+/);
        const [local = '', port = ''] = address.replace(MAPPED, '').split(':');
        return { local, port: Number.parseInt(port, 16), state, inode };
      }),
  );
}

/** An address in the little-endian format of /proc/net/tcp. */
function hexAddress(address: string): string {
  const bytes = address.split('.').map((byte) => Number(byte).toString(16).padStart(2, '0').toUpperCase());
  return bytes.reverse().join('');
}

function ownsSocket(pid: number, inode: string | undefined): boolean {
  try {
    return readdirSync(`/proc/${pid}/fd`).some((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`) === `socket:[${inode}]`);
  } catch {
    return false; // The process has exited.
  }
}
