import { readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENTS } from '../../../nemesis/partition-shapes.ts';
import { unlessExited } from '../../../support/processes.ts';
import { amountFor, type Disturbance, type Network } from './network.ts';
import { socketsOf } from './sockets.ts';

const SCAN_MILLIS = 200;
const CUT_POLL_MILLIS = 10;

/** Makes a Node process resolve the run's host names, and listen on its host's address instead of on all. */
const preloadFor = (addresses: Readonly<Record<string, string>>): string => `
const dns = require('node:dns');
const { Server } = require('node:net');
const addresses = new Map(${JSON.stringify(Object.entries(addresses))});
for (const api of [dns, dns.promises])
  api.lookup = new Proxy(api.lookup, {
    apply: (lookup, self, [name, ...rest]) => lookup.call(self, addresses.get(name) ?? name, ...rest),
  });
const bind = process.env.CAPCHECK_BIND;
const { _listen2 } = Server.prototype;
if (bind)
  Server.prototype._listen2 = function (address, port, family, ...rest) {
    const isAny = port >= 0 && (!address || address === '0.0.0.0' || address === '::');
    return _listen2.call(this, isAny ? bind : address, port, isAny ? 4 : family, ...rest);
  };
`;

/** A proxied connection. */
interface Pipe {
  readonly to: string;
  /** The host that opened it. It is slow to find, so only faults ask for it. */
  from(): string;
  reset(): void;
}

/**
 * The fallback without network namespaces: loopback addresses, and a proxy for every port on which a host listens. The
 * process that owns a connection identifies its sender. During a cut, data is held back as in TCP. Only Node programs
 * resolve host names; others must listen on `bind` and connect to `address`.
 */
export class ProxyNetwork implements Network {
  readonly #hosts: readonly string[];
  readonly #preload: string;
  readonly #pidsOf: (host: string) => readonly number[];
  /** Differs between concurrent runs. */
  readonly #subnet = `127.${64 + ((process.pid >> 8) % 128)}.${process.pid % 256}`;
  readonly #proxied = new Set<string>();
  readonly #pipes = new Set<Pipe>();
  #disturbances: readonly Disturbance[] = [];

  constructor(hosts: readonly string[], folder: string, pidsOf: (host: string) => readonly number[]) {
    this.#hosts = hosts;
    this.#preload = join(folder, 'hosts.cjs');
    this.#pidsOf = pidsOf;
  }

  async open(): Promise<void> {
    const addresses = this.#hosts.map((host) => [host, this.addressesOf(host).address]);
    writeFileSync(this.#preload, preloadFor(Object.fromEntries(addresses)));
    createRequire(this.#preload)(this.#preload);
    setInterval(() => this.#scan(), SCAN_MILLIS);
  }

  addressesOf(host: string): ReturnType<Network['addressesOf']> {
    const number = this.#hosts.indexOf(host) + 1;
    return { address: `${this.#subnet}.${number}`, bind: `${this.#subnet}.${128 + number}` };
  }

  launcherOf(): ReturnType<Network['launcherOf']> {
    return { prefix: [], env: { NODE_OPTIONS: `--require ${JSON.stringify(this.#preload)}` } };
  }

  portsOf(host: string): readonly number[] {
    return this.#scan().flatMap((listener) => (listener.host === host ? [listener.port] : []));
  }

  async disturb(disturbances: readonly Disturbance[]): Promise<void> {
    this.#disturbances = disturbances;
  }

  async reset(host: string): Promise<void> {
    for (const pipe of this.#pipes) if (pipe.to === host || pipe.from() === host) pipe.reset();
  }

  /** Finds the ports on which hosts listen, and starts a proxy for each new one. */
  #scan(): readonly { readonly host: string; readonly port: number }[] {
    return socketsOf('self').flatMap(({ state, address, port }) => {
      const host =
        state === 'listening' ? this.#hosts.find((name) => this.addressesOf(name).bind === address) : undefined;
      if (host === undefined) return [];
      if (!this.#proxied.has(`${host}:${port}`)) {
        this.#proxied.add(`${host}:${port}`);
        const proxy = createServer({ allowHalfOpen: true, noDelay: true }, (near) => this.#accept(near, host, port));
        proxy.listen(port, this.addressesOf(host).address);
      }
      return [{ host, port }];
    });
  }

  #accept(near: Socket, to: string, port: number): void {
    const far = connect({ port, host: this.addressesOf(to).bind, allowHalfOpen: true, noDelay: true });
    let sender: string | undefined;
    const pipe: Pipe = {
      to,
      from: () => (sender ??= this.#ownerOf(near)),
      reset: () => [near, far].forEach((socket) => socket.destroyed || socket.resetAndDestroy()),
    };
    for (const socket of [near, far]) socket.on('error', () => undefined);
    this.#pipes.add(pipe);
    void Promise.all([this.#forward(pipe, near, far, false), this.#forward(pipe, far, near, true)])
      .catch(() => pipe.reset())
      .finally(() => this.#pipes.delete(pipe));
  }

  async #forward(pipe: Pipe, source: Socket, sink: Socket, isReply: boolean): Promise<void> {
    const isCut = (): boolean =>
      this.#disturbances.some(({ cuts = [] }) =>
        cuts.some(([a, b]) => (isReply ? a === pipe.to && b === pipe.from() : b === pipe.to && a === pipe.from())),
      );
    for await (const bytes of source.iterator({ destroyOnReturn: false })) {
      const active = this.#disturbances;
      if (isReply && Math.random() * 1e6 < amountFor(pipe.to, active, 'lostRepliesPerMillion')) return pipe.reset();
      const ends = active.some(({ delayMicros }) => delayMicros !== undefined) ? [pipe.to, pipe.from()] : [];
      const micros = Math.max(0, ...ends.map((host) => amountFor(host, active, 'delayMicros')));
      if (micros > 0) await sleep(micros / 1000);
      while (isCut()) await sleep(CUT_POLL_MILLIS);
      const { length } = bytes as Buffer;
      const breaks =
        isReply && length > 1 && Math.random() * 1e6 < amountFor(pipe.to, active, 'brokenRepliesPerMillion');
      const end = breaks ? 1 + Math.floor(Math.random() * (length - 1)) : length;
      await new Promise((written) => sink.write((bytes as Buffer).subarray(0, end), written));
      if (!breaks) continue;
      // A reset could make the receiver discard the first part, so its side is closed.
      source.resetAndDestroy();
      return sink.destroySoon();
    }
    sink.end();
  }

  /** The host whose process opened a connection; `CLIENTS` if there is none. */
  #ownerOf({ remoteAddress, remotePort }: Socket): string {
    const inode = socketsOf('self').find(
      ({ address, port }) => address === remoteAddress && port === remotePort,
    )?.inode;
    const owns = (pid: number): boolean =>
      (unlessExited(() => readdirSync(`/proc/${pid}/fd`)) ?? []).some(
        (fd) => unlessExited(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) === `socket:[${inode}]`,
      );
    return this.#hosts.find((host) => this.#pidsOf(host).some(owns)) ?? CLIENTS;
  }
}
