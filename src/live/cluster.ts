import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Topology } from '../simulation/topology.ts';
import { Clocks } from './clocks.ts';
import { DataFolders } from './data-folders.ts';
import { isInsideNamespaces, NamespaceNetwork } from './namespaces.ts';
import { isClientBug, describeError } from './client-errors.ts';
import type { Link, Network } from './network.ts';
import { ProxyNetwork } from './proxies.ts';
import { ServerProcess } from './server-process.ts';
import { type LiveNode, type Store, type StoreClient, StoreError } from './store.ts';
import { within } from './within.ts';

/** Timeout for the start of a cluster, and for its recovery after the last fault. */
const READY_MILLIS = 60_000;
const RETRY_MILLIS = 50;

/** The nodes of a store by name. Each is its own zone, so that a zone partition isolates one node. */
export function topologyOf({ nodes = 3 }: Store): Topology {
  const names = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
  return {
    servers: names.map((name) => ({ name, votes: true, rack: name, zone: name, region: 'local' })),
    clients: [],
  };
}

/** The nodes of a store, with their servers, network and disks. */
export class LiveCluster {
  readonly #store: Store;
  readonly #setting: string;
  readonly network: Network;
  readonly disks: DataFolders;
  /** Undefined if clocks cannot be shifted. */
  readonly clocks: Clocks | undefined;
  readonly servers: readonly ServerProcess[];
  readonly topology: Topology;
  #nodes: readonly LiveNode[];
  readonly #cuts = new Set<readonly Link[]>();

  /** Prepares the nodes without starting servers. `hasClocks`: their clocks can be shifted. */
  static async prepare(store: Store, setting: string, hasClocks = false): Promise<LiveCluster> {
    const names = topologyOf(store).servers.map(({ name }) => name);
    const disks = new DataFolders(names, isInsideNamespaces());
    const network = isInsideNamespaces() ? new NamespaceNetwork(names) : new ProxyNetwork(names);
    const nodes = names.map((name): LiveNode => ({ name, ...network.addressesOf(name), data: disks.of(name) }));
    await store.prepare?.(nodes, setting);
    const clocks = hasClocks ? new Clocks(disks.shared, names) : undefined;
    return new LiveCluster(store, setting, network, disks, clocks, nodes);
  }

  private constructor(
    store: Store,
    setting: string,
    network: Network,
    disks: DataFolders,
    clocks: Clocks | undefined,
    nodes: readonly LiveNode[],
  ) {
    this.#store = store;
    this.#setting = setting;
    this.network = network;
    this.disks = disks;
    this.#nodes = nodes;
    this.clocks = clocks;
    this.servers = nodes.flatMap((node) => this.#serversOf(node));
    disks.handOver();
    this.topology = topologyOf(store);
  }

  /**
   * Starts all servers, and waits until clients can connect.
   *
   * @throws StoreError when a server exits or does not respond
   */
  async start(): Promise<void> {
    for (const server of this.servers) this.startServer(server);
    const clients = await this.connectToAll();
    await Promise.all(clients.map(closeQuietly));
    await within(READY_MILLIS, Promise.resolve(this.#store.setUp?.(this.#nodes, this.#setting)));
    this.disks.sync();
  }

  /** All nodes except permanently lost ones. */
  get nodes(): readonly LiveNode[] {
    return this.#nodes;
  }

  /** Name of the current leader; undefined if it is unknown. */
  async leader(): Promise<string | undefined> {
    return this.#store.leader?.(this.#nodes, this.#setting).catch(() => undefined);
  }

  /** Cuts links in addition to those that are already cut. @returns a function that restores them */
  cut(links: readonly Link[]): () => void {
    const apply = (): void => this.network.cut([...this.#cuts].flat());
    this.#cuts.add(links);
    apply();
    return () => {
      this.#cuts.delete(links);
      apply();
    };
  }

  /** Whether an operator must promote a new leader. */
  get needsOperator(): boolean {
    return this.#store.promote !== undefined;
  }

  /** Replaces a permanently lost node by a standby. */
  async replace(lost: string): Promise<void> {
    this.#nodes = this.#nodes.filter(({ name }) => name !== lost);
    await this.#store.promote?.(this.#nodes, this.#setting);
  }

  startServer(server: ServerProcess): void {
    server.start();
    if (server.pid !== undefined) this.network.adopt(server.node, server.pid);
  }

  /**
   * Connects a client.
   *
   * @throws Error when this fails or takes too long
   */
  async connect(node: LiveNode, millis: number): Promise<StoreClient> {
    const connecting = this.#store.connect(node, this.#nodes, this.#setting);
    try {
      return await within(millis, connecting);
    } catch (error) {
      connecting.then(closeQuietly, () => undefined);
      throw error;
    }
  }

  /**
   * Connects a client to each node, and retries until the node responds.
   *
   * @throws StoreError when a server has exited, or does not respond in time
   */
  connectToAll(): Promise<readonly StoreClient[]> {
    const end = Date.now() + READY_MILLIS;
    return Promise.all(
      this.#nodes.map(async (node) => {
        for (;;) {
          try {
            return await this.connect(node, end - Date.now());
          } catch (error) {
            const ended = this.servers.find((server) => server.node === node.name && !server.isRunning);
            if (ended !== undefined) throw new StoreError(`a server of ${node.name} exited:\n${ended.lastOutput()}`);
            if (isClientBug(error) || Date.now() >= end)
              throw new StoreError(`cannot connect to ${node.name}: ${describeError(error)}`, { cause: error });
            await sleep(RETRY_MILLIS);
          }
        }
      }),
    );
  }

  close(): void {
    for (const server of this.servers) server.signal('SIGKILL');
    this.network.close();
  }

  #serversOf(node: LiveNode): readonly ServerProcess[] {
    const commands = [this.#store.command(node, this.#nodes, this.#setting)].flat();
    return commands.map((given, i) => {
      const command = { ...given, env: { ...given.env, ...this.clocks?.environmentOf(node.name) } };
      for (const [name, text] of Object.entries(command.files ?? {})) {
        mkdirSync(dirname(join(node.data, name)), { recursive: true });
        writeFileSync(join(node.data, name), text);
      }
      const log = this.disks.logOf(commands.length === 1 ? node.name : `${node.name}-${i + 1}`);
      return new ServerProcess(node.name, command, node.data, log, this.network.prefixOf(node.name));
    });
  }
}

/** Closes a client, and ignores errors of lost connections. */
export async function closeQuietly(client: StoreClient | undefined): Promise<void> {
  try {
    await client?.close?.();
  } catch {
    // The connection is already lost.
  }
}
