import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DISK_MEBIBYTES, type LiveHost, type LiveRole, type RoleContext } from '../../../definition/nodes/live-role.ts';
import {
  describeExits,
  describeReadyError,
  hookFailure,
  leadingRoleOf,
  MAX_EXITS,
  POLL_MILLIS,
  PROBE_MILLIS,
  READY_MILLIS,
  startOrderOf,
} from '../../../definition/nodes/role-life.ts';
import type { Plan } from '../../../definition/plan.ts';
import { aliasesOf, hostsOf, type ServiceTest } from '../../../definition/tests/test.ts';
import { describeUnresolved } from '../../../definition/tests/unresolved-names.ts';
import type { FaultKind } from '../../../nemesis/faults/catalogue.ts';
import { asNobody } from '../../../support/machine.ts';
import { endWithThisProcess } from '../../../support/processes.ts';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import { within } from '../../../support/within.ts';
import { tlsFront, trustFor } from '../aliases.ts';
import { Clocks } from '../clocks.ts';
import { Disks } from './disks.ts';
import { Host, type Launch } from './host.ts';
import type { Journal } from './journal.ts';
import { NamespaceNetwork } from './namespace-network.ts';
import type { Disturbance, Network } from './network.ts';
import { ProxyNetwork } from './proxy-network.ts';

/** A program that has been found idle this often has started, and will not listen. */
const IDLE_POLLS = 15;

/** A host did not become ready. The message ends with its last output. */
export class NotReadyError extends Error {
  override readonly name = 'NotReadyError';
  readonly host: string;

  constructor(host: string, problem: string) {
    super(`${host} ${problem}`);
    this.host = host;
  }
}

/** The hosts of a run, with their network, disks and clocks. */
export class Cluster {
  readonly test: ServiceTest;
  readonly proxies: boolean;
  readonly hosts: readonly Host[];
  readonly network: Network;
  readonly disks: Disks;
  /** Only if the plan shifts clocks. */
  readonly clocks: Clocks | undefined;
  readonly #journal: Journal;
  /** In the order of their start: stores and fakes first, otherwise as in the test. */
  readonly #roles: readonly string[];
  readonly #lost = new Set<string>();
  readonly #haveListened = new Set<string>();
  readonly #disturbances = new Set<Disturbance>();
  #disturbing: Promise<void> = Promise.resolve();

  constructor(test: ServiceTest, plan: Plan, proxies: boolean, journal: Journal) {
    this.test = test;
    this.proxies = proxies;
    this.#journal = journal;
    this.#roles = startOrderOf(test);
    this.hosts = Object.keys(test.nodes).flatMap((role) =>
      hostsOf(test, role).map((name) => new Host(name, role, (isFirst) => this.#launchesOf(name, isFirst), journal)),
    );
    const names = this.hosts.map(({ name }) => name);
    const has = (kind: FaultKind): boolean => plan.faults.some((fault) => fault.kind === kind);
    this.disks = new Disks(proxies ? 'folder' : has('power-loss') ? 'ext4' : 'tmpfs', dirname(test.file));
    this.clocks = has('clock-offset') ? new Clocks(this.disks.root, names) : undefined;
    this.network = proxies
      ? new ProxyNetwork(names, this.disks.root, (name) => this.host(name).pids)
      : new NamespaceNetwork(names, this.disks.root, {
          aliases: aliasesOf(test),
          // Stores look up names for their own purposes.
          ...(Object.values(test.nodes).some(({ isStore }) => isStore !== true) && {
            onUnknown: (name: string) => journal.keep('nemesis', 'caveats', [describeUnresolved(name)]),
          }),
        });
  }

  /**
   * Starts one role after the other.
   *
   * @throws NotReadyError; Error if a hook fails
   */
  async start(): Promise<void> {
    this.#journal.progress(`preparing ${this.hosts.map(({ name }) => name).join(', ')}`);
    await Promise.all([
      this.network.open(),
      ...this.hosts.map(({ name, role }) => this.disks.add(name, this.#liveOf(role).diskMebibytes ?? DISK_MEBIBYTES)),
    ]);
    // Before and after, since `prepare` may both run programs as `nobody` and write files as root.
    await this.disks.handOver();
    for (const role of this.#roles) await this.#call(role, 'prepare');
    await this.disks.handOver();
    for (const role of this.#roles) {
      this.#journal.progress(`starting ${role}`);
      const hosts = this.hosts.filter((host) => host.role === role);
      for (const host of hosts) host.start();
      await Promise.all(hosts.map((host) => this.awaitHost(host)));
      await this.#call(role, 'afterReady');
    }
    await this.disks.sync();
  }

  /** @throws NotReadyError */
  async awaitReady(): Promise<void> {
    // One role after the other, since an application may exit until its database is back.
    for (const role of this.#roles)
      await Promise.all(this.#contextOf(role).hosts.map(({ name }) => this.awaitHost(this.host(name))));
  }

  /** @throws UnknownNameError for an unknown host */
  host(name: string): Host {
    const host = this.hosts.find((known) => known.name === name);
    if (host !== undefined) return host;
    throw new UnknownNameError(
      'host',
      name,
      this.hosts.map((known) => known.name),
    );
  }

  /** The leader of the first role that can have one. While there is none, the first host that may be hit. */
  async leader(): Promise<string> {
    const role = leadingRoleOf(this.test);
    const context = this.#contextOf(role);
    const probe = (async () => this.#liveOf(role).leader?.(context))();
    const name = await within(PROBE_MILLIS, probe).catch(() => undefined);
    return this.host(name ?? context.hosts[0]!.name).name;
  }

  /** Removes a host permanently, and promotes another one of its role. */
  async replace({ name, role }: Host): Promise<void> {
    this.#lost.add(name);
    await this.#call(role, 'promote');
  }

  /** Adds a disturbance of the network. Returns a function that removes it. */
  async disturb(disturbance: Disturbance): Promise<() => Promise<void>> {
    const apply = (): Promise<void> =>
      (this.#disturbing = this.#disturbing.then(() => this.network.disturb([...this.#disturbances])));
    this.#disturbances.add(disturbance);
    await apply();
    return () => {
      this.#disturbances.delete(disturbance);
      return apply();
    };
  }

  async kill(): Promise<void> {
    await Promise.all(this.hosts.map((host) => host.kill()));
  }

  /** @throws NotReadyError */
  async awaitHost(host: Host): Promise<void> {
    const { name, role } = host;
    const live = this.#liveOf(role);
    const deadline = performance.now() + READY_MILLIS;
    const exitsBefore = host.exits.count;
    const failure = (problem: string): Error =>
      new NotReadyError(name, `${problem}.${this.#journal.lastOutputOf(name)}`);
    let idlePolls = 0;
    const whyNotReady = async (): Promise<string | undefined> => {
      if (!host.isRunning) return 'it is not running';
      if (live.ready !== undefined) {
        const context = { ...this.#contextOf(role), host: this.describe(name) };
        const isReady = await within(PROBE_MILLIS, Promise.resolve(live.ready(context)));
        return isReady === false ? '"ready" returns false' : undefined;
      }
      if (this.network.portsOf(name).length > 0) return void this.#haveListened.add(name);
      const mayBeIdle = live.mayNotListen === true && !this.#haveListened.has(name);
      if (mayBeIdle && host.isIdle && ++idlePolls >= IDLE_POLLS) return undefined;
      const address = this.proxies ? `$CAPCHECK_BIND (${this.describe(name).bind})` : '0.0.0.0';
      return `it listens on no TCP port of ${address}; for a program that never does, set "ready"`;
    };
    for (;;) {
      const reason = await whyNotReady().catch((error: unknown) => describeReadyError(role, error));
      if (reason === undefined) return;
      // By now, its last output has arrived.
      const { count, code } = host.exits;
      await sleep(POLL_MILLIS);
      if (count - exitsBefore >= MAX_EXITS) throw failure(describeExits(MAX_EXITS, code));
      if (performance.now() >= deadline) throw failure(`is not ready after ${READY_MILLIS / 1000} s: ${reason}`);
    }
  }

  async #call(role: string, hook: 'prepare' | 'afterReady' | 'promote'): Promise<void> {
    try {
      await within(READY_MILLIS, Promise.resolve(this.#liveOf(role)[hook]?.(this.#contextOf(role))));
    } catch (error) {
      throw hookFailure(role, hook, error, this.#journal.lastOutputOf(...hostsOf(this.test, role)));
    }
  }

  #launchesOf(name: string, isFirstStart: boolean): readonly Launch[] {
    const { role, version } = this.host(name);
    const context = { ...this.#contextOf(role), host: this.describe(name), isFirstStart, version };
    const { prefix, env: networkEnv } = this.network.launcherOf(name);
    const front = this.test.nodes[role]!.aliases === undefined ? [] : [tlsFront()];
    const processes = this.#liveOf(role)
      .processes(context)
      .map((one) => (one.inheritsEnv ? { ...one, env: { ...process.env, ...one.env } } : one));
    return [...processes, ...front].map(({ argv, env, cwd, refusesRoot = false }) => ({
      argv: [
        ...prefix,
        ...(cwd === 'test' ? this.disks.enterView(name) : []),
        ...(refusesRoot ? asNobody() : []),
        ...endWithThisProcess(),
        ...argv.map(String),
      ],
      env: {
        ...env,
        ...trustFor(this.test),
        ...this.clocks?.environmentOf(name),
        CAPCHECK_BIND: context.host.bind,
        NODE_OPTIONS: [env['NODE_OPTIONS'], networkEnv['NODE_OPTIONS']].join(' ').trim() || undefined,
        // The prefixes need their programs.
        PATH: [...new Set([env['PATH'] ?? [], process.env['PATH']].flat())].join(':'),
      },
      cwd: cwd === 'test' ? context.directory : context.host.data,
    }));
  }

  #contextOf(role: string): RoleContext {
    const remaining = (name: string): readonly LiveHost[] => {
      if (!Object.hasOwn(this.test.nodes, name)) throw new UnknownNameError('role', name, Object.keys(this.test.nodes));
      return hostsOf(this.test, name).flatMap((host) => (this.#lost.has(host) ? [] : [this.describe(host)]));
    };
    return { hosts: remaining(role), hostsOf: remaining, directory: dirname(this.test.file) };
  }

  describe(name: string): LiveHost {
    return { name, ...this.network.addressesOf(name), data: this.disks.dataOf(name) };
  }

  #liveOf(role: string): LiveRole {
    const { live } = this.test.nodes[role]!;
    if (live === undefined)
      throw new Error(`"nodes.${role}" can only be simulated. Run this test with "capcheck run".`);
    return live;
  }
}
