import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Fault } from '../../../nemesis/faults/catalogue.ts';
import { describeDamage, NO_FILE_DAMAGED } from '../../../nemesis/faults/disk-damage.ts';
import { CUT_OFF_MICROS } from '../../../nemesis/faults/fail-over.ts';
import { separate } from '../../../nemesis/faults/partition.ts';
import { CRASH } from '../../../nemesis/faults/process.ts';
import { SHUTDOWN } from '../../../nemesis/faults/shutdown.ts';
import type { Grudge, PartitionShape } from '../../../nemesis/partition-shapes.ts';
import type { DamageKind } from '../../../simulation/disk-files.ts';
import type { Random } from '../../../workloads/random.ts';
import { DEFAULT_GRACE_MILLIS } from '../../definition/servers/server-options.ts';
import { endWithThisProcess } from '../../support/processes.ts';
import { within } from '../../support/within.ts';
import type { LiveKind } from '../doctor.ts';
import { type LiveCluster, NotReadyError } from './cluster.ts';
import type { RunningHost } from './host.ts';
import type { DriverJournal } from './journal.ts';
import type { LiveLink } from './network.ts';

const REPEAT_MILLIS = 100;
const STORE_DOWN_MILLIS = 120_000;
const DETACH_MILLIS = 1_000;
/** How long both versions run side by side between one host becoming ready and the next one stopping. */
const TURN_MILLIS = 1_000;

/** The actual targets and amounts of a fault, as the history records them. */
interface Resolved {
  readonly targets?: readonly string[];
  readonly shape?: PartitionShape;
  readonly grudge?: Grudge;
  readonly amount?: number;
  readonly micros?: number;
  readonly perMillion?: number;
}

type Heal = () => unknown;

/** The fault that is being injected. */
export interface Injection {
  readonly cluster: LiveCluster;
  readonly journal: DriverJournal;
  readonly id: number;
  readonly random: Random;
  /** Facts that are not yet known when the fault begins. They are recorded with its end. */
  readonly outcome: { files?: readonly string[]; whyMissed?: string };
}

/** Resolves a planned fault's targets at the moment it starts. */
export async function resolveFault(cluster: LiveCluster, fault: Fault): Promise<Resolved> {
  if (fault.kind === 'partition') {
    const { shape, grudge } = fault;
    return { shape, grudge: shape === 'primaries' ? isolate(cluster, [await cluster.leader()]) : grudge };
  }
  const { id: _, kind: __, atMicros: ___, durationMicros: ____, targets: planned, ...amounts } = fault;
  const targets = planned === 'primaries' ? [await cluster.leader()] : planned;
  return { targets, ...amounts };
}

/** Begins a fault. Returns a function that ends it. */
export async function beginFault(injection: Injection, kind: LiveKind, resolved: Resolved): Promise<Heal> {
  const { cluster } = injection;
  const { targets = [], grudge = {}, amount = 0, micros = 0, perMillion = 0 } = resolved;
  const { network, disks, clocks } = cluster;
  const onEach = async (begin: (host: RunningHost) => Promise<Heal> | Heal): Promise<Heal> => {
    const heals = await Promise.all(targets.map(async (name) => begin(cluster.host(name))));
    return () => Promise.all(heals.map(async (heal) => heal()));
  };
  switch (kind) {
    case 'partition':
      return cluster.disturb({ cuts: linksOf(grudge) });
    case 'lost-reply':
      return cluster.disturb({ targets, lostRepliesPerMillion: perMillion });
    case 'broken-reply':
      return cluster.disturb({ targets, brokenRepliesPerMillion: perMillion });
    case 'shutdown':
      return onEach((host) => shutDown(injection, host));
    case 'rolling-upgrade':
      await deploy(
        injection,
        targets.map((name) => cluster.host(name)),
        micros / 1000,
      );
      return () => undefined;
    case 'terminated-session':
      return onEach((host) => terminateSessions(cluster, host, perMillion));
    case 'read-only':
      return onEach((host) => demote(cluster, host));
    case 'delay':
      return cluster.disturb({ targets, delayMicros: micros });
    case 'loss':
    case 'corruption':
      return cluster.disturb({ targets, lossPerMillion: perMillion });
    case 'reset':
      await Promise.all(targets.map((name) => network.reset!(name)));
      return () => undefined;
    case 'pause':
      return onEach(async (host) => {
        await host.pause();
        return () => host.resume();
      });
    case 'crash':
    case 'power-loss':
      return onEach(async (host) => {
        await host.kill();
        if (kind === 'power-loss' && !cluster.keepsWrites) await disks.loseUnsynced(host.name);
        return () => host.start();
      });
    case 'bit-rot':
    case 'truncated-file':
    case 'misdirected-write':
      return damageFiles(
        injection,
        kind,
        targets.map((name) => cluster.host(name)),
      );
    case 'full-disk':
      return onEach(({ name }) => disks.fill(name));
    case 'slow-disk':
      return onEach((host) => interceptSyncs(host, `delay_enter=${micros}us`));
    case 'sync-error':
      return onEach((host) => interceptSyncs(host, 'error=EIO'));
    case 'clock-offset':
      return onEach(({ name }) => {
        clocks!.set(name, amount);
        return () => clocks!.set(name, 0);
      });
    case 'fail-over':
      return onEach(async (host) => {
        const reconnect = await cluster.disturb({ cuts: linksOf(isolate(cluster, [host.name])) });
        await sleep(CUT_OFF_MICROS / 1000);
        await host.kill();
        await reconnect();
        await cluster.replace(host);
        return () => undefined;
      });
  }
}

/** Crashes hosts, and damages one file on each of them while they are down. */
async function damageFiles(
  { cluster, journal, random, outcome }: Injection,
  kind: DamageKind,
  hosts: readonly RunningHost[],
): Promise<Heal> {
  await Promise.all(hosts.map((host) => host.kill()));
  const files: string[] = [];
  for (const host of hosts) {
    const { logFiles = [] } = cluster.test.nodes[host.role]!;
    const damage = await cluster.disks.damage(host.name, { kind, logFiles, randomInt: (bound) => random.below(bound) });
    if (damage === undefined) continue;
    host.isDamaged = true;
    // Strip our `data/` or `changes/` prefix, to match the path that the server uses.
    files.push(describeDamage(host.name, `${damage.path.replace(/^\w+\//, '')} ${damage.text}`));
  }
  for (const text of files) journal.progress(text);
  Object.assign(outcome, files.length > 0 ? { files } : { whyMissed: NO_FILE_DAMAGED });
  return () => Promise.all(hosts.map((host) => host.start()));
}

function isolate({ hosts }: LiveCluster, targets: readonly string[]): Grudge {
  return separate([targets, hosts.map(({ name }) => name).filter((name) => !targets.includes(name))]);
}

function linksOf(grudge: Grudge): readonly LiveLink[] {
  return Object.entries(grudge).flatMap(([to, unheard]) => unheard.map((from): LiveLink => [from, to]));
}

/** Intercepts each sync on a host, using the syntax of `strace --inject`. */
function interceptSyncs({ pids }: RunningHost, how: string): Heal {
  const calls = 'fsync,fdatasync';
  const flags = ['-e', `trace=${calls}`, '-e', `inject=${calls}:${how}`, ...pids.map((pid) => `--attach=${pid}`)];
  const [program = '', ...args] = [...endWithThisProcess(), 'strace', '--follow-forks', ...flags];
  const tracer = spawn(program, args, { stdio: 'ignore' });
  const exited = once(tracer, 'exit');
  return async () => {
    tracer.kill();
    // If the host is killed while strace detaches, each waits for the other forever.
    await within(DETACH_MILLIS, exited).catch(() => tracer.kill('SIGKILL'));
    await exited;
  };
}

/** As in the simulation, the history records a kill after the grace period as a crash. */
function shutDown({ cluster, journal, id }: Injection, host: RunningHost): (downMillis?: number) => Promise<void> {
  const value = { fault: id, targets: [host.name] };
  const down = host.shutDown(cluster.test.nodes[host.role]!.graceMillis ?? DEFAULT_GRACE_MILLIS).then((isKilled) => {
    if (isKilled) journal.startFault(CRASH, value);
    return isKilled;
  });
  return async (downMillis = 0) => {
    const isKilled = await down;
    await sleep(downMillis);
    await host.start();
    if (isKilled) journal.observe('nemesis', 'stop-crash', value);
  };
}

/** Resolves when all hosts run version 2, or have failed to start it. */
async function deploy(injection: Injection, hosts: readonly RunningHost[], downMillis: number): Promise<void> {
  const { cluster, journal, id } = injection;
  for (const host of hosts) {
    const value = { fault: id, targets: [host.name] };
    const { upgrade } = cluster.test.nodes[host.role]!;
    journal.startFault(SHUTDOWN, value);
    host.version = 2;
    await shutDown(injection, host)(downMillis);
    if (upgrade !== undefined) journal.observe(host.name, 'upgrade', { to: upgrade });
    journal.observe('nemesis', 'stop-shutdown', value);
    await cluster.awaitHost(host).catch((error: unknown) => {
      // Carry on if the host isn't ready, since another fault may be keeping it down. If it stays down, the recovery
      // check reports it.
      if (!(error instanceof NotReadyError)) throw error;
    });
    if (host !== hosts.at(-1)) await sleep(TURN_MILLIS);
  }
}

function terminateSessions(cluster: LiveCluster, { name, role }: RunningHost, perMillion: number): () => Promise<void> {
  const live = cluster.test.nodes[role]!.live!;
  if (live.terminateSessions === undefined) throw notAStore('terminated-session', name);
  const state = { isOver: false };
  const repeat = async (): Promise<void> => {
    while (!state.isOver) {
      await whenUp(() => live.terminateSessions!(cluster.describe(name), perMillion / 1e6));
      await sleep(REPEAT_MILLIS);
    }
  };
  const done = repeat();
  // Avoid an unhandled rejection. The error is thrown when the fault ends.
  done.catch(() => undefined);
  return () => {
    state.isOver = true;
    return done;
  };
}

async function demote(cluster: LiveCluster, { name, role }: RunningHost): Promise<() => Promise<void>> {
  const live = cluster.test.nodes[role]!.live!;
  if (live.demote === undefined) throw notAStore('read-only', name);
  const host = cluster.describe(name);
  await whenUp(() => live.demote!(host, true));
  return async () => {
    await whenUp(() => live.demote!(host, false));
    await whenUp(() => live.terminateSessions!(host, 1));
  };
}

/** Repeats a command to a store until it succeeds, since another fault may keep the store down. */
async function whenUp(command: () => Promise<unknown>): Promise<void> {
  const deadline = performance.now() + STORE_DOWN_MILLIS;
  for (;;) {
    try {
      return void (await command());
    } catch (error) {
      if (performance.now() >= deadline) throw error;
      await sleep(REPEAT_MILLIS);
    }
  }
}

function notAStore(kind: string, host: string): Error {
  return new Error(`the fault ${kind} cannot hit ${host}: aim it at a redis() or postgres() node`);
}
