// The faults that need the cooperation of a service or a store. Each returns a function that ends it.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../../workloads/random.ts';
import { graceOf } from '../../definition/nodes/grace.ts';
import { type Cluster, NotReadyError } from './cluster.ts';
import type { Host } from './host.ts';
import type { Journal } from './journal.ts';

const REPEAT_MILLIS = 100;
const STORE_DOWN_MILLIS = 120_000;
/** How long both versions run side by side between one host becoming ready and the next one stopping. */
const TURN_MILLIS = 1_000;

/** The fault that is being injected. */
export interface Injection {
  readonly cluster: Cluster;
  readonly journal: Journal;
  readonly id: number;
  readonly random: Random;
  /** Facts that are not yet known when the fault begins. They are recorded with its end. */
  readonly outcome: { files?: readonly string[]; whyMissed?: string };
}

/** As in the simulation, the history records a kill after the grace period as a crash. */
export function shutDown({ cluster, journal, id }: Injection, host: Host): (downMillis?: number) => Promise<void> {
  const value = { fault: id, targets: [host.name] };
  const down = host.shutDown(graceOf(host.role, cluster.test.nodes[host.role]!.graceMillis)).then((isKilled) => {
    if (isKilled) journal.observe('nemesis', 'start-crash', value);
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
export async function deploy(injection: Injection, hosts: readonly Host[], downMillis: number): Promise<void> {
  const { cluster, journal, id } = injection;
  for (const host of hosts) {
    const value = { fault: id, targets: [host.name] };
    const { upgrade } = cluster.test.nodes[host.role]!;
    journal.observe('nemesis', 'start-shutdown', value);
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

export function terminateSessions(cluster: Cluster, { name, role }: Host, perMillion: number): () => Promise<void> {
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

export async function demote(cluster: Cluster, { name, role }: Host): Promise<() => Promise<void>> {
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
