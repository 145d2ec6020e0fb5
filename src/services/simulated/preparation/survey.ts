// Starts the services without clients, to measure their startup time for planning and to cache anything that speeds up
// later starts.
import { Simulation } from '../../../simulation/simulation.ts';
import type { PathListener, PreparedNode } from '../../definition/nodes/node-implementation.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { allHosts, isSupervised } from '../../definition/tests/test.ts';
import { cachedByFiles } from '../../runs/traced-cache.ts';
import type { HostFiles } from '../commands/supervised-role.ts';
import type { Deployment } from '../deployment.ts';
import { EMPTY_STATE, type InitialState } from '../deployment.ts';
import { awaitStart } from '../readiness.ts';
import { runTask } from '../setup-phase.ts';
import { type MeasuredStart, measuresElection, type Survey } from '../timing.ts';
import type { Migrated } from './migrate.ts';

/** A first start shorter than this isn't worth caching, so each run repeats it. */
const MIN_MIGRATION_MICROS = 100_000;
/** Extra startup time, since many servers start listening before they load the application. */
const LOAD_MICROS = 1_000_000;

export interface Surveyed {
  readonly survey: Survey;
  /** The initial state for all runs. */
  readonly state: InitialState;
}

/** @throws ServiceError if a service cannot start */
export function surveyStart(deployment: Deployment, migrated: Migrated): Surveyed {
  return deployment.supervised.size > 0 ? surveyCommands(deployment, migrated) : surveyNodes(deployment);
}

/**
 * Starts the commands once, and keeps the bytecode they compile for later runs. The result is cached until a file that
 * they use changes.
 */
function surveyCommands(deployment: Deployment, migrated: Migrated): Surveyed {
  const { test, nodes } = deployment;
  const measure = (onPath?: PathListener) => startCommands(deployment, migrated, onPath);
  // The files of a node() are not traced.
  const isTraced = Object.values(test.nodes).every((node) => isSupervised(node) || node.isStore === true);
  const { start, bytecode, electionMicros } = isTraced
    ? cachedByFiles(
        [test.file, test.exportName, 'survey'],
        [migrated.id ?? '', String(measuresElection(test)), ...deployment.fingerprint([...nodes.keys()])],
        measure,
        deployment.watcher.onEvent,
      )
    : measure();
  const kept = new Map(migrated.kept);
  for (const { role, host, changes } of bytecode) {
    const files = new Map(kept.get(role) as HostFiles | undefined);
    const earlier = files.get(host);
    kept.set(role, files.set(host, { ...earlier, changes: [...(earlier?.changes ?? []), ...changes] }));
  }
  return { survey: { first: start, restart: start, electionMicros }, state: { ...migrated, kept } };
}

function startCommands(deployment: Deployment, state: InitialState, onPath?: PathListener) {
  const simulation = new Simulation(0);
  const { cluster, operator } = deployment.assemble(simulation, state);
  for (const hosts of deployment.supervised.values()) hosts.record(onPath);
  return cluster.run(() => {
    const start = operator!.start();
    simulation.kernel.runUntil(simulation.kernel.nowMicros + LOAD_MICROS);
    const bytecode = [...deployment.supervised]
      .filter(([role]) => deployment.test.nodes[role]!.isStore !== true)
      .flatMap(([role, hosts]) => hosts.bytecode().map((files) => ({ role, ...files })));
    const work = cluster.work();
    const electionMicros = measuresElection(deployment.test) ? operator!.timeElection() : undefined;
    return { start: { ...start, work }, bytecode, electionMicros };
  });
}

/**
 * If the services start much faster a second time, the first start was spent on migrations, and runs begin with the
 * migrated database.
 */
function surveyNodes(deployment: Deployment): Surveyed {
  const { test, nodes } = deployment;
  const databases = [...nodes].filter(
    ([role, node]) => test.nodes[role]!.query !== undefined && node.keep !== undefined,
  );
  const first = startNodes(
    deployment,
    EMPTY_STATE,
    databases.map(([, node]) => node),
  );
  const unprepared = { survey: { first, restart: first }, state: EMPTY_STATE };
  if (databases.length === 0 || first.micros < MIN_MIGRATION_MICROS) return unprepared;
  const state = { kept: new Map(databases.map(([role, node]) => [role, node.keep!()])), isMigrated: true };
  try {
    const restart = startNodes(deployment, state);
    const isMigrated = restart.listeners.join() === first.listeners.join() && 2 * restart.micros < first.micros;
    return isMigrated ? { survey: { first, restart }, state } : unprepared;
  } catch (error) {
    // Don't fail here if a service can't start twice on the same database. The `crash` fault will expose that.
    if (error instanceof ServiceError) return unprepared;
    throw error;
  }
}

function startNodes(
  deployment: Deployment,
  state: InitialState,
  recorded: readonly Partial<PreparedNode>[] = [],
): MeasuredStart {
  const simulation = new Simulation(0);
  const { cluster } = deployment.assemble(simulation, state);
  for (const node of recorded) node.record?.();
  const hosts = allHosts(deployment.test);
  const start = cluster.run(() =>
    runTask(simulation, (host) => awaitStart(deployment.test, host, cluster, hosts, true)),
  );
  return { ...start, work: cluster.work() };
}
