import { copyFileSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { DISK_MEBIBYTES, type LiveRole } from '../../../definition/nodes/live-role.ts';
import type { PreparedNode } from '../../../definition/nodes/node-implementation.ts';
import { missingRequirements } from '../../../definition/nodes/requirements.ts';
import { ServiceError } from '../../../definition/tests/service-error.ts';
import { hostsOf, supervisedRolesOf, type Test } from '../../../definition/tests/test.ts';
import { whyNoHosts } from '../../../hosts/linux/availability.ts';
import { buildExtension } from '../../../hosts/linux/build-supervisor.ts';
import { HOST_FOLDER, type Launch, type Session } from '../../../hosts/linux/session.ts';
import type { BootedMachine } from '../../../hosts/node/process/machine.ts';
import { hashOf } from '../../../support/disk-cache.ts';
import { MICROS_PER_MILLI } from '../../../support/units.ts';
import { BootedHost } from './booted-host.ts';
import { type Image, writeImage } from './folder-image.ts';
import { launchesOf } from './launches.ts';
import { openHost, USE_LIVE, withAdvice } from './open-host.ts';
import { prepareData } from './prepare-data.ts';
import { describeHost, roleContext } from './role-context.ts';

const EXTENSION = `${HOST_FOLDER}/extension.so`;
const LIVE_NEEDS =
  'That needs only loopback and ordinary processes, and is meant for macOS, ARM and Docker: see docs/reference/proxies.md.';

/**
 * Prepares the roles whose real processes run under the supervisor.
 *
 * @throws ServiceError if this machine cannot run them, something is not installed, or a `prepare` hook fails
 */
export function prepareSupervised(test: Test): ReadonlyMap<string, PreparedNode> {
  const roles = supervisedRolesOf(test);
  if (roles.length === 0) return new Map();
  const reason = whyNoHosts();
  const hosts = roles.flatMap((role) => hostsOf(test, role));
  if (reason !== undefined)
    throw new ServiceError(`cannot simulate ${hosts.join(', ')}: ${reason}. ${USE_LIVE} ${LIVE_NEEDS}`);
  const missing = missingRequirements(
    roles.flatMap((role) => test.nodes[role]!.live!.requires ?? []),
    test.file,
  );
  if (missing.length > 0) throw new ServiceError(`${test.name} requires ${missing.join(', ')}.`);
  const data = prepareData(test, roles);
  return new Map(roles.map((role) => [role, new SupervisedHosts(test, role, data)]));
}

/** Each host has one session for the whole run, which holds its disk. */
class SupervisedHosts implements PreparedNode {
  readonly graceMicros?: number;
  /** Lets a replay that differs name a changed command line or environment. */
  readonly engine: string;
  readonly caveats: readonly string[];
  readonly #test: Test;
  readonly #role: string;
  readonly #live: LiveRole;
  readonly #extension: string | undefined;
  readonly #data: ReadonlyMap<string, Image>;
  readonly #sessions = new Map<string, Session>();

  constructor(test: Test, role: string, data: ReadonlyMap<string, Image>) {
    const { live, supervised, graceMillis } = test.nodes[role]!;
    this.#test = test;
    this.#role = role;
    this.#live = live!;
    this.#extension = supervised?.extension && buildExtension(supervised.extension);
    this.#data = data;
    const launches = this.#launchesOf(hostsOf(test, role)[0]!, true, 1);
    this.engine = `command with arguments, PATH and environment ${hashOf([JSON.stringify(launches)]).slice(0, 8)}`;
    this.caveats = this.#live.caveats ?? [];
    if (graceMillis !== undefined) this.graceMicros = graceMillis * MICROS_PER_MILLI;
  }

  boot(machine: BootedMachine): void {
    const { name, version } = machine.host;
    const { upgrade } = this.#test.nodes[this.#role]!;
    if (upgrade !== undefined && version > 1) machine.host.observe('upgrade', { to: upgrade });
    let isFirstStart = !this.#sessions.has(name);
    if (isFirstStart) withAdvice(name, () => this.#open(machine));
    const host = new BootedHost(machine, this.#sessions.get(name)!);
    const launches = (): readonly Launch[] => this.#launchesOf(name, isFirstStart, version);
    for (const [i, { argv, cwd }] of launches().entries())
      machine.processes.keepRunning(machine, { entry: basename(argv[0]!), cwd }, (id, onExit) =>
        host.start(id, launches()[i]!, onExit),
      );
    isFirstStart = false;
  }

  syncDisks(): void {
    for (const session of this.#sessions.values()) session.send({ type: 'sync' });
  }

  /** A host that was down at the end of the last run still has its session. */
  reset(): void {
    for (const session of this.#sessions.values()) session.close();
    this.#sessions.clear();
  }

  #open({ host: { name }, isLogged, isInterrupted }: BootedMachine): void {
    const { session, root } = openHost(this.#test, name, {
      diskMebibytes: this.#live.diskMebibytes ?? DISK_MEBIBYTES,
      hasStateFolders: true,
      launches: [...this.#launchesOf(name, true, 1), ...this.#launchesOf(name, false, 2)],
      interrupt: isInterrupted,
      reportStops: isLogged,
    });
    this.#sessions.set(name, session);
    if (this.#extension !== undefined) copyFileSync(this.#extension, root + EXTENSION);
    const folder = join(root, describeHost(this.#test, name).data);
    mkdirSync(folder, { recursive: true });
    if (this.#data.has(name)) writeImage(folder, this.#data.get(name)!);
  }

  #launchesOf(name: string, isFirstStart: boolean, version: number): readonly Launch[] {
    const host = describeHost(this.#test, name);
    const launches = launchesOf(this.#live, { ...roleContext(this.#test, this.#role), host, isFirstStart, version });
    if (this.#extension === undefined) return launches;
    return launches.map((launch) => ({ ...launch, env: { ...launch.env, LD_PRELOAD: EXTENSION } }));
  }
}
