import { randomUUID } from 'node:crypto';
import { Simulation } from '../../../simulation/simulation.ts';
import { migratingRolesOf } from '../../definition/nodes/migrations.ts';
import type { PathListener } from '../../definition/nodes/node-implementation.ts';
import { hostsOf, isSupervised } from '../../definition/tests/test.ts';
import {
  describeRepetition,
  rolesBeforeMigrations,
  WAITING_FOR_MIGRATIONS,
  whyOrderPreventsCaching,
} from '../../runs/migration-rules.ts';
import { cachedByFiles } from '../../runs/traced-cache.ts';
import type { Deployment } from '../deployment.ts';
import { EMPTY_STATE, type InitialState } from '../deployment.ts';

/** A seed reserved for migrations, so that the random ids they generate can't collide with a run's ids. */
const SEED = -1;

export interface Migrated extends InitialState {
  /** A unique id for this execution of the migrations. */
  readonly id?: string;
  /** A note for results, if each run must repeat the migrations. */
  readonly caveat?: string;
}

/**
 * Returns the state after a test's migrations, from the cache if possible. Migrations run in the simulation, so their
 * timestamps and random values are the same on every machine.
 * @throws ServiceError if a migration fails or a store doesn't start
 */
export function migrate(deployment: Deployment): Migrated {
  const { test } = deployment;
  const migrating = migratingRolesOf(test);
  if (migrating.length === 0) return EMPTY_STATE;
  const obstacle = whyOrderPreventsCaching(test);
  if (obstacle !== undefined) return repeated(obstacle);
  const earlier = rolesBeforeMigrations(test);
  const key = deployment.fingerprint([...earlier, ...migrating]);
  return cachedByFiles(
    [test.file, test.exportName, 'migrations'],
    key,
    (onPath) => simulate(deployment, earlier, onPath),
    () => deployment.watcher.onStep(WAITING_FOR_MIGRATIONS),
  );
}

function simulate(deployment: Deployment, dependencies: readonly string[], onPath: PathListener): Migrated {
  const { test, nodes, supervised } = deployment;
  const simulation = new Simulation(SEED);
  const { cluster, operator } = deployment.assemble(simulation, EMPTY_STATE);
  for (const node of new Set([...nodes.values(), ...supervised.values()])) node.record?.(onPath);
  const received = cluster.capture(migratingRolesOf(test).flatMap((role) => hostsOf(test, role)));
  const canKeep = (role: string): boolean => {
    const node = test.nodes[role]!;
    if (node.uncacheable?.test(received.get(role) ?? '') === true) return false;
    return isSupervised(node) ? node.supervised?.initialData !== undefined : nodes.get(role)!.keep !== undefined;
  };
  const used = cluster.run(() => {
    operator!.start(undefined, dependencies);
    operator!.migrate();
    const roles = dependencies.filter((role) => hostsOf(test, role).some((name) => received.has(name)));
    for (const role of roles.filter((one) => supervised.has(one) && canKeep(one))) {
      operator!.shutDown(role);
      // Take the host down, so that its disk is preserved when the simulation ends.
      simulation.crash(simulation.nodeNamed(role));
    }
    return roles;
  });
  const volatile = used.find((role) => !canKeep(role));
  if (volatile !== undefined) return repeated(`their changes to ${volatile} cannot be cached`);
  const changed = [...used, ...migratingRolesOf(test).filter((role) => isSupervised(test.nodes[role]!))];
  return { kept: new Map(changed.map((role) => [role, nodes.get(role)!.keep!()])), isMigrated: true, id: randomUUID() };
}

function repeated(reason: string): Migrated {
  return { ...EMPTY_STATE, caveat: describeRepetition(reason) };
}
