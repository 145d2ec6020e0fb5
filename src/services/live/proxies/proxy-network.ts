import { AsyncResource } from 'node:async_hooks';
import { chmodSync, copyFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENTS } from '../../../nemesis/partition-shapes.ts';
import { packageFile } from '../../../support/package-files.ts';
import type { CallLayer } from '../../definition/calls/call-layer.ts';
import type { Front, LiveHost, ProcessCommand } from '../../definition/nodes/live-role.ts';
import { migratingRolesOf } from '../../definition/nodes/migrations.ts';
import type { NodeImplementation } from '../../definition/nodes/node-implementation.ts';
import { type NamedPorts, namedPortsOf } from '../../definition/nodes/readiness.ts';
import { POLL_MILLIS, startTimeoutOf } from '../../definition/nodes/role-life.ts';
import { workingFolder } from '../../definition/nodes/working-folder.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { aliasesOf, commandRolesOf, roleOf, type ServiceTest } from '../../definition/tests/test.ts';
import { PRELOAD } from '../../support/programs.ts';
import { secureContextFor } from '../aliases.ts';
import type { Disks } from '../driver/disks.ts';
import type { RunningHost } from '../driver/host.ts';
import type { LiveDisturbance, LiveNetwork } from '../driver/network.ts';
import type { SocketEndpoint } from '../driver/sockets.ts';
import { findStoreInEnvFiles, STORE_PORTS } from '../../support/store-variables.ts';
import { deadDefaults, findListeningStore } from '../foreign-stores.ts';
import { ADDRESS_ADVICE, describeExposure, SERVER_ADVICE, UNCONFINED_NETWORK } from './advice.ts';
import { HOST_FILES, ProxiedFiles, type RouteTable } from './host-files.ts';
import { HostPorts } from './host-ports.ts';
import { layOut, needsOwnAddress } from './layout.ts';
import { abort, Pipe, type PipeServer } from './pipe.ts';
import { listenAnywhere, listenNow, LOOPBACK, reservePort } from './ports.ts';
import { redirectConnections, type Routing } from './redirect.ts';
import { isFromThisUser, listSockets, type OwnedSocket, socketsFromProc } from './socket-table.ts';
import { type AddressBook, translateArguments, translateEnvironment, translateStoreUrls } from './translate.ts';
import { openWebProxy } from './web-proxy.ts';
import { WriteSources } from './write-sources.ts';

const WATCH_MILLIS = 200;
/** Background socket scans may take at most 1/`SCAN_SHARE` of the time, unless something is waiting for them. */
const SCAN_SHARE = 50;
const HTTP = 80;
const HTTPS = 443;

interface Options {
  readonly test: ServiceTest;
  readonly hosts: readonly RunningHost[];
  readonly disks: Pick<Disks, 'root' | 'dataOf'>;
  readonly calls: CallLayer | undefined;
  /** See `Gateways.sockets`. */
  readonly gatewaySockets: Readonly<Record<string, string>>;
  /** Whether the run has a network namespace of its own. */
  readonly isIsolated: boolean;
  /** Called whenever a host is prevented from reaching an address outside the test. */
  readonly onForeign: (host: string, address: string) => void;
  /** Called for each name that a Node process fails to resolve. */
  readonly onUnknown: (name: string) => void;
  /** Called with an error that must end the run. */
  readonly onFailure: (error: unknown) => void;
}

interface Member extends Pick<LiveHost, 'name' | 'address' | 'bind'> {
  readonly node: NodeImplementation;
  readonly files: ProxiedFiles;
  readonly ports: HostPorts;
  readonly front: Front | undefined;
  readonly guards: RouteTable['guards'];
  /** The ports of this host for which all callers have a proxy. */
  readonly published: Set<number>;
}

/** @throws ServiceError if there is a way to a store outside the test */
function refuseExposure(way: string | undefined): void {
  if (way !== undefined) throw new ServiceError(describeExposure(way));
}

/**
 * Hosts on one loopback interface. Each host port maps to a free local port, and each caller reaches it through its
 * own proxy, which identifies the caller. Node processes are redirected to the proxies, and other programs get the
 * proxy ports in their command lines. A host with its own loopback address also has proxies there, on its usual ports.
 */
export class ProxyNetwork implements LiveNetwork {
  readonly #options: Options;
  readonly #members: readonly Member[];
  /** By host name, alias and address. */
  readonly #named = new Map<string, Member>();
  /** For each caller, the ports of its proxies by `ADDRESS:PORT`. */
  readonly #routes = new Map<string, Record<string, number>>([[CLIENTS, {}]]);
  readonly #namedPorts: NamedPorts;
  readonly #sources: WriteSources;
  readonly #haveConnected = new Set<string>();
  readonly #held = new Set<string>();
  readonly #pipes = new Set<Pipe>();
  readonly #secureContext: ReturnType<typeof secureContextFor>;
  /**
   * Proxies are created in this async context. Otherwise they would inherit a client's context, and their sockets would
   * be counted as that client's.
   */
  readonly #context = new AsyncResource('ProxyNetwork');
  #disturbances: readonly LiveDisturbance[] = [];
  /** See `Routing.earlierPorts`. */
  #earlierPorts: readonly number[] = [];
  #scanning: Promise<void> | undefined;

  /** @throws ServiceError if a fixed port is in use */
  constructor(options: Options) {
    const { test, hosts, disks } = options;
    const layout = layOut(test);
    const defaults = deadDefaults(reservePort());
    this.#options = options;
    this.#namedPorts = namedPortsOf(test);
    this.#sources = new WriteSources(disks.root);
    if (options.calls) options.calls.onFindsSources = (isOn) => this.#sources.request(isOn);
    this.#secureContext = secureContextFor(test);
    this.#members = hosts.map((host) => {
      const { name, role } = host;
      const node = test.nodes[role]!;
      const { address, bind } = layout.get(name)!;
      const files = new ProxiedFiles(join(disks.root, name));
      const ports = new HostPorts(host, bind, files, node.live?.fixedPorts ?? []);
      const front = node.live?.front?.open(disks.dataOf(name));
      const guards = { ...defaults, ...(aliasesOf(test).size > 0 && this.#openWebProxy(name)) };
      const member = { name, address, bind, node, files, ports, front, guards, published: new Set<number>() };
      this.#named.set(name, member).set(address, member);
      this.#routes.set(name, {});
      return member;
    });
    for (const [alias, host] of aliasesOf(test)) this.#named.set(alias, this.#member(host));
  }

  async open(): Promise<void> {
    if (this.#isExposed) refuseExposure(findListeningStore());
    if (this.#isExposed && this.#options.test.unconfined !== 'network') throw new ServiceError(UNCONFINED_NETWORK);
    const listeners = (await listSockets([])).filter(({ state }) => state === 'listening');
    this.#earlierPorts = listeners.map(({ port }) => port);
    // Copy the preload script, since `nobody` may not be able to read it inside the package.
    copyFileSync(packageFile(`dist/${PRELOAD}.cjs`), this.#preload);
    for (const { files } of this.#members) {
      writeFileSync(files.noticesPath, '');
      chmodSync(files.noticesPath, 0o666);
    }
    redirectConnections({
      ...this.#names,
      remotePort: (address, port) => this.#route(CLIENTS, this.#member(address), port),
      localPort: (port) => (this.#members.some((one) => this.#realPortsOf(one).includes(port)) ? port : undefined),
      onUnknown: this.#options.onUnknown,
    });
    this.#publish();
    this.#watch().catch(this.#options.onFailure);
  }

  addressesOf(host: string): ReturnType<LiveNetwork['addressesOf']> {
    const member = this.#member(host);
    const { address, bind, node, ports } = member;
    return {
      address,
      bind,
      port: (port) => (needsOwnAddress(node) || this.#realPortsOf(member).includes(port) ? port : ports.assign(port)),
      route: (to, port) => ({ host: LOOPBACK, port: this.#route(host, this.#member(to), port) }),
    };
  }

  prefixOf(): readonly string[] {
    return [];
  }

  adapt(host: string, commands: readonly ProcessCommand[]): readonly ProcessCommand[] {
    const member = this.#member(host);
    if (member.node.isStore === true) return commands;
    this.#haveConnected.delete(host);
    const adapted = commands.map((command) => {
      if (this.#isExposed && command.cwd !== 'data' && command.argv[0] !== process.execPath)
        refuseExposure(findStoreInEnvFiles(workingFolder(command.cwd, dirname(this.#options.test.file)), command.env));
      const { argv, env } = this.#translate(member, command);
      const options = env['NODE_OPTIONS'] ?? '';
      const NODE_OPTIONS = `--require ${JSON.stringify(this.#preload)} ${options}`.trim();
      return { ...command, argv, env: { ...member.guards, ...env, NODE_OPTIONS, [HOST_FILES]: member.files.path } };
    });
    this.#publish();
    this.#writeTable(member);
    return adapted;
  }

  async isListening(host: string, port?: number): Promise<boolean> {
    const { node, ports } = this.#member(host);
    // Node programs report their ports. For other programs, we have to scan.
    const isSilent = node.live?.mayNotListen !== true;
    const accepts = (await ports.accepts(port)) || (isSilent && (await this.#scan().then(() => ports.accepts(port))));
    this.#publish();
    return accepts;
  }

  hasSettled({ name }: RunningHost): boolean {
    const notices = this.#member(name).files.readNotices();
    return notices.some(({ type }) => type === 'idle');
  }

  hasConnected(host: string): boolean {
    return this.#haveConnected.has(host);
  }

  async holdConnections(host: string): Promise<void> {
    this.#held.add(host);
  }

  hostAt(caller: string, { address, port }: SocketEndpoint): string | undefined {
    const route = Object.entries(this.#routes.get(caller)!).find(([, real]) => address === LOOPBACK && real === port);
    return this.#named.get(route?.[0].split(':')[0] ?? address)?.name;
  }

  /** Brings the routes up to date. */
  refresh(): Promise<void> {
    return this.#scan();
  }

  async disturb(disturbances: readonly LiveDisturbance[]): Promise<void> {
    this.#disturbances = disturbances;
  }

  async reset(host: string): Promise<void> {
    for (const pipe of this.#pipes) if (pipe.touches(host)) pipe.reset();
  }

  /** Whether nothing keeps the test's commands from the machine's own stores, and the user has not accepted that. */
  get #isExposed(): boolean {
    const { test, isIsolated } = this.#options;
    const hasCommands = commandRolesOf(test).length + migratingRolesOf(test).length > 0;
    return hasCommands && !isIsolated && test.unconfined !== true;
  }

  get #preload(): string {
    return join(this.#options.disks.root, 'preload.cjs');
  }

  get #names(): Pick<Routing, 'folder' | 'addresses' | 'earlierPorts'> {
    const addresses = Object.fromEntries([...this.#named].map(([name, { address }]) => [name, address]));
    return { folder: this.#options.disks.root, addresses, earlierPorts: this.#earlierPorts };
  }

  #member(name: string): Member {
    const member = this.#named.get(name);
    if (member !== undefined) return member;
    throw new ServiceError(`unknown host "${name}"; the test has ${this.#members.map((one) => one.name).join(', ')}`);
  }

  #realPortsOf({ name, ports }: Member): readonly number[] {
    return [...ports.realPorts, ...Object.values(this.#routes.get(name)!)];
  }

  #ownPortsOf(host: string): readonly number[] {
    const { test } = this.#options;
    const foreign = [...this.#namedPorts].flatMap(([name, ports]) =>
      roleOf(test, name) === roleOf(test, host) ? [] : ports,
    );
    return (this.#namedPorts.get(host) ?? []).filter((port) => !foreign.includes(port));
  }

  #translate(member: Member, { argv, env }: ProcessCommand): Pick<ProcessCommand, 'argv' | 'env'> {
    const [program = '', ...args] = argv.map(String);
    const text = JSON.stringify([args, env]);
    // Don't remap the ports of a program that binds to its host's own address. It may assume that its peers use the
    // same ports.
    const keepsPorts = member.bind !== LOOPBACK && (text.includes(member.bind) || text.includes('CAPCHECK_BIND'));
    const book: AddressBook = {
      self: member.name,
      ownPorts: this.#ownPortsOf(member.name),
      find: (name) => {
        const other = this.#named.get(name);
        if (other === undefined || other === member) return undefined;
        return name === other.address && other.bind !== LOOPBACK ? undefined : { port: other.node.live?.storePort };
      },
      remotePort: (name, port) => this.#route(member.name, this.#member(name), port),
      localPort: this.addressesOf(member.name).port,
      onForeign: (address) => this.#options.onForeign(member.name, address),
    };
    // The preload script redirects Node's connections, but not native drivers such as Prisma's, so store URLs still
    // need rewriting.
    if (keepsPorts || program === process.execPath || basename(program) === 'node')
      return { argv, env: translateStoreUrls(env, book) };
    return { argv: [program, ...translateArguments(args, book)], env: translateEnvironment(env, book) };
  }

  #writeTable(member: Member): void {
    const { name, address, files, guards } = member;
    const routes = this.#routes.get(name)!;
    const realPorts = this.#realPortsOf(member);
    files.writeTable({
      ...this.#names,
      address,
      routes,
      realPorts,
      guards,
      hasCalls: this.#options.calls !== undefined,
    });
  }

  /** Keeps scanning, since servers may open more ports at any time. */
  async #watch(): Promise<never> {
    for (let nextScan = 0; ; await sleep(WATCH_MILLIS)) {
      this.#publish();
      const now = performance.now();
      if (now < nextScan) continue;
      await this.#scan();
      // Don't throttle scans for a cluster, whose servers can't reach each other until we find their ports.
      if (this.#members.filter(({ node }) => needsOwnAddress(node)).length < 2)
        nextScan = now + SCAN_SHARE * (performance.now() - now);
    }
  }

  #scan(): Promise<void> {
    return (this.#scanning ??= listSockets(this.#options.hosts)
      .then((sockets) => {
        const listeners = sockets.filter(({ state }) => state === 'listening');
        for (const { ports } of this.#members) ports.update(listeners);
        for (const socket of sockets) this.#refuseForeignStore(socket);
        for (const { host, peer } of sockets) if (host && this.#named.has(peer.address)) this.#haveConnected.add(host);
        return this.#publish();
      })
      .catch(this.#options.onFailure)
      .finally(() => (this.#scanning = undefined)));
  }

  /**
   * Stops the run if a service has connected to a store outside the test. This catches addresses that we can't redirect
   * because they are hard-coded in a non-Node program or its files.
   */
  #refuseForeignStore({ host, state, peer: { address, port } }: OwnedSocket): void {
    if (host === undefined || state !== 'established' || ![...STORE_PORTS.values()].includes(port)) return;
    const { node, ports } = this.#member(host);
    if (node.isStore === true || this.#named.has(address) || ports.endpointOf(port)?.port === port) return;
    throw new ServiceError(
      `${host} connected to ${address}:${port}, which is not one of this test's stores, so the run was stopped. ${ADDRESS_ADVICE} ${SERVER_ADVICE}`,
    );
  }

  /** Opens the proxies for all ports that have become known. */
  #publish(): void {
    const callers = this.#members.filter(({ node }) => node.isStore !== true);
    for (const member of this.#members) {
      const { node, ports, files, published } = member;
      for (const notice of files.readNotices())
        if (notice.type === 'unresolved') this.#options.onUnknown(notice.name);
        else if (notice.type === 'foreign') this.#options.onForeign(member.name, notice.name);
      const served = node.live?.server ? node.live.storePort : node.live?.front?.port;
      const all = new Set([ports.known, served ?? [], node.aliases ? HTTPS : []].flat());
      for (const port of [...all].filter((one) => !published.has(one))) {
        published.add(port);
        if (member.bind !== LOOPBACK) this.#openSharedProxy(member, port);
        for (const caller of callers) {
          this.#route(caller.name, member, port);
          this.#writeTable(caller);
        }
      }
    }
  }

  /** The port of the proxy for one caller. */
  #route(from: string, to: Member, port: number): number {
    const open = (): number =>
      listenAnywhere(this.#createProxy(to, port, () => from).on('connection', () => this.#haveConnected.add(from)));
    return (this.#routes.get(from)![`${to.address}:${port}`] ??= this.#context.runInAsyncScope(open));
  }

  #openWebProxy(from: string): RouteTable['guards'] {
    return openWebProxy((name, port) => {
      const to = this.#named.get(name);
      if (to === undefined) this.#options.onUnknown(name);
      return to && this.#route(from, to, port);
    });
  }

  #openSharedProxy(to: Member, port: number): void {
    // A proxy on a fixed port would keep the program from listening on the wildcard address.
    if (to.node.live?.fixedPorts?.includes(port) === true) return;
    const ownerOf = ({ remoteAddress, remotePort }: Socket): string =>
      socketsFromProc(this.#options.hosts).find(
        (one) => one.address === remoteAddress && one.port === remotePort && one.peer.address === to.address,
      )?.host ?? CLIENTS;
    const isOpen = listenNow(this.#createProxy(to, port, ownerOf), to.address, port);
    // If another process holds the port, the store's standbys would connect to that process by mistake.
    if (!isOpen && to.front !== undefined && needsOwnAddress(to.node))
      throw new ServiceError(
        `${to.name} needs port ${port}, but another process is listening on that port on all interfaces.`,
      );
  }

  #createProxy(to: Member, port: number, findSender: (socket: Socket) => string): Server {
    const { calls, onFailure } = this.#options;
    const secureContext = to.node.aliases !== undefined && port === HTTPS ? this.#secureContext : undefined;
    const accept = async (socket: Socket): Promise<void> => {
      socket.on('error', () => undefined);
      // The gateway to an existing server asks for no password, and other users share this loopback interface.
      if (to.node.live?.server && !this.#options.isIsolated && !(await isFromThisUser(socket))) return abort(socket);
      const server = await this.#findServer(to, secureContext ? HTTP : port);
      if (server === undefined || socket.destroyed || socket.readableEnded) return abort(socket);
      let sender: string | undefined;
      const from = (): string => (sender ??= findSender(socket));
      const disturbances = (): readonly LiveDisturbance[] => this.#disturbances;
      const pipe = new Pipe(socket, {
        from,
        to: to.name,
        server,
        secureContext,
        calls,
        sources: this.#sources,
        disturbances,
        onFailure,
      });
      this.#pipes.add(pipe);
      socket.on('close', () => this.#pipes.delete(pipe));
    };
    return createServer({ allowHalfOpen: true, noDelay: true }, (socket) => void accept(socket).catch(onFailure));
  }

  async #findServer({ name, node, front, ports, published }: Member, port: number): Promise<PipeServer | undefined> {
    if (port === node.live?.front?.port) return front;
    if (node.live?.server && port === node.live.storePort) return { path: this.#options.gatewaySockets[name]! };
    // A program that idles during its migrations can be considered ready before it listens. Hold connections until it
    // opens a port.
    const isLate = (): boolean => node.live?.mayNotListen === true && published.size === 0 && ports.known.length === 0;
    const end = performance.now() + startTimeoutOf(this.#options.test);
    const isHeld = async (): Promise<boolean> => this.#held.has(name) && !(await this.isListening(name));
    while ((isLate() || (await isHeld())) && performance.now() < end) await sleep(POLL_MILLIS);
    this.#held.delete(name);
    const host = this.#options.hosts.find((one) => one.name === name)!;
    if (host.groups.length === 0) return undefined;
    return ports.endpointOf(port) ?? this.#scan().then(() => ports.endpointOf(port));
  }
}
