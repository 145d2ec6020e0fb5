import { fieldsOf } from '../values.ts';
import type { History, Invocation } from '../../history/history.ts';

/** Longest time for which a report of a driver's location must be remembered, as users see it. */
const RECENT_NANOS = 5_000_000_000;

/** An operation about a cell, and the last report of a driver who was in that cell. */
export interface NearbyDriver {
  readonly asked: Invocation;
  readonly driver: unknown;
  readonly report: Invocation;
}

/**
 * Successful operations of one kind about a cell, each with the drivers whom it should find: those whose last report, of all that can have taken
 * effect before the operation completed, placed them in the cell, and was acknowledged recently: by default within five seconds before.
 */
export function findNearbyDrivers(
  history: History,
  f: 'nearby' | 'dispatch',
  recentNanos: number = RECENT_NANOS,
): readonly NearbyDriver[] {
  const cellOf = new Map<unknown, unknown>();
  const latest = new Map<unknown, Map<unknown, Invocation>>();
  const found: NearbyDriver[] = [];
  const momentOf = ({ invoke, completion }: Invocation): number =>
    invoke.f === 'locate' ? invoke.index : (completion?.index ?? Infinity);
  for (const invocation of history.of('locate', f).toSorted((a, b) => momentOf(a) - momentOf(b))) {
    if (invocation.outcome === 'fail') continue;
    const { driver, cell } = fieldsOf(invocation.invoke, '{ cell }');
    const there = latest.get(cell) ?? new Map<unknown, Invocation>();
    if (invocation.invoke.f === 'locate') {
      latest.get(cellOf.get(driver))?.delete(driver);
      cellOf.set(driver, cell);
      latest.set(cell, there.set(driver, invocation));
    } else if (invocation.outcome === 'ok') found.push(...driversNear(invocation, there, recentNanos));
  }
  return found;
}

function driversNear(
  asked: Invocation,
  there: ReadonlyMap<unknown, Invocation>,
  recentNanos: number,
): readonly NearbyDriver[] {
  return [...there].flatMap(([driver, report]) => {
    const { completion, outcome } = report;
    const isKnown = outcome === 'ok' && completion !== undefined && completion.index < asked.invoke.index;
    return isKnown && asked.invoke.time - completion.time < recentNanos ? [{ asked, driver, report }] : [];
  });
}
