import { readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { findProgram } from '../../../support/find-program.ts';
import { type LiveHost, OWN_PORTS, type ProcessCommand, type StartContext } from '../../definition/nodes/live-role.ts';
import {
  describeFailedMigration,
  describeMigration,
  migratingRolesOf,
  MIGRATION_MILLIS,
} from '../../definition/nodes/migrations.ts';
import { startTimeoutOf } from '../../definition/nodes/role-life.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { allHosts, hostsOf, type Test } from '../../definition/tests/test.ts';
import {
  describeRepetition,
  rolesBeforeMigrations,
  WAITING_FOR_MIGRATIONS,
  whyOrderPreventsCaching,
} from '../../runs/migration-rules.ts';
import { fingerprintOf, statusOf, TracedEntry } from '../../runs/traced-cache.ts';
import { type Image, readImage, writeImage } from '../../support/folder-image.ts';
import { inheritedEnvironment } from '../../support/node-environment.ts';
import { trustFor } from '../aliases.ts';
import type { Disks } from '../driver/disks.ts';
import type { RunningHost } from '../driver/host.ts';
import type { DriverJournal } from '../driver/journal.ts';
import type { SpawnRequest } from '../driver/machine.ts';
import type { LiveNetwork } from '../driver/network.ts';
import { MigrationTrace } from './trace.ts';

/**
 * How long migrated data stays cached. The limit exists because fixtures may expire. Tests already have to tolerate
 * data of this age, since simulated runs start an hour after their migrations.
 */
const MAX_AGE_MILLIS = 3_600_000;
/** Matches the ports and loopback addresses that are assigned afresh for each run with proxies. */
const CHOSEN_ADDRESS = /\b(?:\d{5}|127\.(?!0\.)\d+\.\d+\.\d+)\b/g;

/** The parts of a cluster that migrations use. */
interface Hosts {
  readonly test: Test;
  readonly proxies: boolean;
  readonly isIsolated: boolean;
  readonly network: LiveNetwork;
  readonly disks: Disks;
  host(name: string): RunningHost;
  awaitHost(host: RunningHost): Promise<void>;
  startOf(name: string, isFirstStart: boolean): StartContext;
  launchesOf(name: string, isFirstStart: boolean, commands: readonly ProcessCommand[]): readonly SpawnRequest[];
}

interface Migrated {
  /** When the migrations began. */
  readonly millis: number;
  /** The contents of each changed data folder, by host. Undefined if the migrations turned out to be uncacheable. */
  readonly data?: ReadonlyMap<string, ReadonlyMap<string, Image>>;
}

/** Runs the migrations of a live test, or restores their result from the cache. */
export class Migrations {
  readonly #cluster: Hosts;
  readonly #journal: DriverJournal;
  /** The first host of each role with migrations. */
  readonly #migrators: readonly RunningHost[];
  /** The stores whose data can be cached. */
  readonly #stores: readonly RunningHost[];

  constructor(cluster: Hosts, journal: DriverJournal) {
    const { test } = cluster;
    const firstHost = (role: string): RunningHost => cluster.host(hostsOf(test, role)[0]!);
    this.#cluster = cluster;
    this.#journal = journal;
    this.#migrators = migratingRolesOf(test).map(firstHost);
    this.#stores = rolesBeforeMigrations(test)
      .filter((role) => test.nodes[role]!.live!.keptData)
      .map(firstHost);
  }

  /** @throws ServiceError if a migration fails */
  async apply(): Promise<void> {
    const cache = this.#openCache();
    if (typeof cache === 'string') {
      this.#noteRepetition(cache);
      return this.#run();
    }
    const { entry, traces } = cache;
    const report = this.#journal.waitingFor(this.#migrators[0]!.name);
    try {
      for (; !entry.tryLock(); await nextTurn()) report(WAITING_FOR_MIGRATIONS);
      const known = entry.read();
      const millis = Date.now();
      const isRecent = known !== undefined && Math.abs(millis - known.millis) < MAX_AGE_MILLIS;
      // Don't make other runs wait: either the data is already cached, or the last attempt showed that it can't be.
      if (isRecent) entry.unlock();
      if (isRecent && known.data !== undefined) return await this.#restore(known.data);
      await this.#run(traces);
      await this.#save(entry, traces, millis);
    } finally {
      entry.unlock();
    }
  }

  /** Opens the migration cache, or returns the reason why caching is impossible. */
  #openCache(): { entry: TracedEntry<Migrated>; traces: ReadonlyMap<RunningHost, MigrationTrace> } | string {
    const { test, disks, proxies } = this.#cluster;
    if (process.env['CAPCHECK_LIVE_CACHE'] === 'off') return 'CAPCHECK_LIVE_CACHE is off';
    if (test.live.machines !== undefined) return 'they run on another machine';
    if (!this.#cluster.isIsolated) return 'without namespaces, each run has a new copy of the project';
    const obstacle = whyOrderPreventsCaching(test);
    if (obstacle !== undefined) return obstacle;
    const keys = [...this.#stores, ...this.#migrators].map(({ name, role }) =>
      keyOf(test, role, this.#cluster.startOf(name, true)).replaceAll(disks.root, ''),
    );
    // Include the date in the cache key, because migrations may create table partitions or fixtures for the current
    // day.
    const days = [new Date().getDate(), new Date().getUTCDate()].join();
    try {
      const entry = new TracedEntry<Migrated>(
        [test.file, test.exportName, proxies ? 'proxies' : 'namespaces'],
        [days, ...keys],
      );
      return {
        entry,
        traces: new Map(this.#migrators.map((host) => [host, new MigrationTrace(join(disks.root, host.name))])),
      };
    } catch (error) {
      return `the files that they read cannot be recorded: ${(error as Error).message}`;
    }
  }

  #commandsOf({ name, role }: RunningHost): readonly ProcessCommand[] {
    return this.#cluster.test.nodes[role]!.live!.migrations!(this.#cluster.startOf(name, true));
  }

  async #run(traces?: ReadonlyMap<RunningHost, MigrationTrace>): Promise<void> {
    for (const host of this.#migrators)
      for (const command of this.#commandsOf(host)) {
        const step = `running ${describeMigration(command.argv)}`;
        this.#journal.progress(step);
        const launch = this.#cluster.launchesOf(host.name, true, [command])[0]!;
        // The tracer comes after the prefixes that enter the host's namespaces.
        const argv = launch.argv.toSpliced(launch.argv.indexOf('/bin/sh'), 0, ...(traces?.get(host)!.prefix ?? []));
        const code = await this.#journal.during(step, host.name, host.runOnce({ ...launch, argv }, MIGRATION_MILLIS));
        if (code !== 0)
          throw new ServiceError(
            describeFailedMigration(host.name, command.argv, code) + this.#journal.lastOutputOf(host.name),
          );
      }
  }

  /** Saves the result immediately, so that it is kept even if a later node fails to start. */
  async #save(
    entry: TracedEntry<Migrated>,
    traces: ReadonlyMap<RunningHost, MigrationTrace>,
    millis: number,
  ): Promise<void> {
    const { test, disks, network } = this.#cluster;
    const trusted = Object.values(trustFor(test));
    // Ignore the run's own files, except for other hosts' data folders. The cache key doesn't cover those folders, so
    // reading one has to cause a cache miss in later runs.
    const inputs = [...traces].map(([host, trace]) =>
      trace.inputs(
        (path) =>
          trusted.includes(path) || (isInside(path, [disks.root]) && !isInside(path, this.#otherDataFolders(host))),
      ),
    );
    if (!inputs.every((some) => some !== undefined))
      return this.#journal.progress('the migrated data is not cached, since a file changed during the migrations');
    const [obstacle] = [...traces].flatMap(([host, trace]) => this.#whyUncacheable(host, trace) ?? []);
    if (obstacle !== undefined) {
      this.#noteRepetition(obstacle);
      return entry.write({ millis }, inputs.flat());
    }
    this.#journal.progress('caching the migrated data');
    const used = [...traces].flatMap(([{ name }, { connections }]) =>
      connections.map((to) => network.hostAt(name, to)),
    );
    const data = new Map<string, ReadonlyMap<string, Image>>();
    for (const host of [...this.#stores.filter(({ name }) => used.includes(name)), ...this.#migrators])
      await this.#whileStopped(host, (folder, names) =>
        data.set(host.name, new Map(names.map((name) => [name, readImage(join(folder, name))]))),
      );
    entry.write({ millis, data }, inputs.flat());
  }

  #whyUncacheable(host: RunningHost, trace: MigrationTrace): string | undefined {
    const { test, disks, network } = this.#cluster;
    const { sent, unixSockets, written } = trace;
    if (!trace.isComplete) return 'one of their processes cannot be traced';
    if (sent === undefined) return 'they send too much data';
    if (unixSockets.length > 0) return `they connect to ${unixSockets[0]}`;
    for (const to of trace.connections) {
      const name = network.hostAt(host.name, to);
      if (name === undefined) return `they connect to ${to.address}:${to.port}, which is outside the test`;
      const store = this.#stores.find((one) => one.name === name);
      if (store === undefined || test.nodes[store.role]!.uncacheable?.test(sent) === true)
        return `their changes to ${name} cannot be cached`;
    }
    const data = disks.dataOf(host.name);
    const overlay = disks.isolates(host.name) ? [realpathSync(dirname(test.file))] : [];
    const lost = written.find((path) => isInside(path, [...this.#otherDataFolders(host), ...overlay]));
    if (lost !== undefined) return `they change ${lost}, which is outside their host's data folder`;
    const files = written.filter((path) => !isInside(path, [disks.root]) && statusOf(path)?.isFile() === true);
    const stored = [sent, describeFiles(data), ...files.map((path) => readFileSync(path, 'latin1'))];
    const value = this.#valuesOfRun(host).find((one) => {
      const pattern = new RegExp(`(?<!\\d)${RegExp.escape(one)}(?!\\d)`);
      return stored.some((text) => pattern.test(text));
    });
    return value && `they store ${value}, a path or an address that differs in each run`;
  }

  #otherDataFolders(host: RunningHost): readonly string[] {
    const { test, disks } = this.#cluster;
    return allHosts(test).flatMap((name) => (name === host.name ? [] : disks.dataOf(name)));
  }

  /** The strings in a host's commands that will be different in the next run. */
  #valuesOfRun(host: RunningHost): readonly string[] {
    const { test, disks, proxies } = this.#cluster;
    if (!proxies) return [];
    const stable = JSON.stringify([
      process.env,
      stableCommandsOf(test, host.role, this.#cluster.startOf(host.name, true)),
    ]);
    const actual = JSON.stringify(
      this.#cluster.launchesOf(host.name, true, this.#commandsOf(host)).map(({ argv, env }) => [argv, env]),
    );
    return [disks.root, ...(actual.match(CHOSEN_ADDRESS) ?? []).filter((text) => !stable.includes(text))];
  }

  async #restore(data: NonNullable<Migrated['data']>): Promise<void> {
    this.#journal.progress('restoring the migrated data from the cache');
    for (const [host, entries] of data)
      await this.#whileStopped(this.#cluster.host(host), (folder, names) => {
        for (const name of names) rmSync(join(folder, name), { recursive: true });
        for (const [name, image] of entries) writeImage(join(folder, name), image);
        return this.#cluster.disks.handOver([host]);
      });
  }

  /**
   * Calls `use` with a host's data folder and the names of the files to cache. A store is stopped first and restarted
   * afterwards. Saving and restoring both restart it, so a run starts the same way on a cache hit and on a miss.
   */
  async #whileStopped(host: RunningHost, use: (folder: string, names: readonly string[]) => unknown): Promise<void> {
    const { test } = this.#cluster;
    const { keptData } = test.nodes[host.role]!.live!;
    const described = this.#cluster.startOf(host.name, true).host;
    const folder = described.data;
    if (keptData === undefined) return void (await use(folder, readdirSync(folder)));
    await keptData.beforeStop?.(described);
    if (await host.shutDown(startTimeoutOf(test)))
      throw new ServiceError(`${host.name} did not shut down.${this.#journal.lastOutputOf(host.name)}`);
    await use(
      folder,
      readdirSync(folder).filter((name) => keptData.entries.includes(name)),
    );
    await host.start();
    await this.#cluster.awaitHost(host);
    await keptData.afterRestart?.(described);
  }

  #noteRepetition(reason: string): void {
    this.#journal.caveat(describeRepetition(reason));
  }
}

function isInside(path: string, folders: readonly string[]): boolean {
  return folders.some((folder) => `${path}/`.startsWith(`${folder}/`));
}

/** A role's migration or server commands, with stable names instead of the addresses and ports chosen per run. */
function stableCommandsOf(test: Test, role: string, context: StartContext): readonly ProcessCommand[] {
  const live = test.nodes[role]!.live!;
  const stable = (host: LiveHost): LiveHost => ({ ...host, ...OWN_PORTS, address: host.name, bind: host.name });
  const named = {
    ...context,
    host: stable(context.host),
    hosts: context.hosts.map(stable),
    hostsOf: (other: string) => context.hostsOf(other).map(stable),
  };
  return live.migrations?.(named) ?? live.processes(named);
}

/**
 * Builds the cache key for a migrating role or a store. It covers everything that affects the migrated data, except for
 * the files that the migrations read, which are traced separately.
 */
function keyOf(test: Test, role: string, context: StartContext): string {
  const commands = stableCommandsOf(test, role, context);
  const { keptData } = test.nodes[role]!.live!;
  if (keptData !== undefined) {
    const program = String(commands[0]!.argv[0]);
    return JSON.stringify([
      role,
      commands,
      fingerprintOf(findProgram(program) ?? program, false),
      keptData.fingerprint(context.directory),
    ]);
  }
  return JSON.stringify([role, commands, inheritedEnvironment(), describeFiles(context.host.data)]);
}

/** The names and contents of all files in a folder, as text that can be searched. */
function describeFiles(folder: string): string {
  const describe = (image: Image): unknown => {
    if ('entries' in image) return [...image.entries].map(([name, entry]) => [name, describe(entry)]);
    return 'bytes' in image ? [image.mode, image.bytes.toString('latin1')] : image;
  };
  return JSON.stringify(describe(readImage(folder)));
}
