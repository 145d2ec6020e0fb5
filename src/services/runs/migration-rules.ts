// When the result of migrations can be cached. These rules are the same in simulated and live runs.
import { migratingRolesOf } from '../definition/nodes/migrations.ts';
import { startOrderOf } from '../definition/nodes/role-life.ts';
import { isDependency, type Test } from '../definition/tests/test.ts';

export const WAITING_FOR_MIGRATIONS = 'waiting for another run of this test to finish its migrations';

/** The roles that start before the migrations. */
export function rolesBeforeMigrations(test: Test): readonly string[] {
  const order = startOrderOf(test);
  return order.slice(
    0,
    order.findIndex((role) => migratingRolesOf(test).includes(role)),
  );
}

/**
 * Caching is impossible if a service starts before the migrations: it could change the data too, and we don't trace the
 * files it reads.
 */
export function whyOrderPreventsCaching(test: Test): string | undefined {
  const service = rolesBeforeMigrations(test).find((role) => !isDependency(test.nodes[role]!));
  return service && `${service} starts before them; if they do not need it, list it after ${migratingRolesOf(test)[0]}`;
}

export function describeRepetition(reason: string): string {
  return `Each run repeats the migrations, since ${reason}.`;
}
