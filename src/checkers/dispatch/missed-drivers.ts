import { describeInvocation, showValue } from '../describe.ts';
import type { Measure, Tradeoff } from '../guarantee.ts';
import { fieldsOf, resultOf } from '../values.ts';
import type { History } from '../../history/history.ts';
import { findNearbyDrivers } from './reports.ts';

/** The cost of answering queries from the memory of any server. */
export const MISSED_DRIVERS: Tradeoff = {
  name: 'missed-drivers',
  meaning:
    'drivers whose last report, acknowledged within five seconds before, placed them in a cell, and whom a look into it did not show',
  measure: measureMissedDrivers,
};

/** Compares each look into a cell with the drivers who had reported from there. */
function measureMissedDrivers(history: History): Measure {
  const due = findNearbyDrivers(history, 'nearby');
  const missed = due.filter(({ asked, driver }) => {
    const { drivers } = fieldsOf(resultOf(asked), '{ cell, drivers }');
    return !(Array.isArray(drivers) && drivers.some((shown: unknown) => nameOf(shown) === driver));
  });
  const [first] = missed;
  return {
    observed: missed.length,
    of: due.length,
    example:
      first &&
      `${describeInvocation(first.asked)} misses ${showValue(first.driver)}, though ${describeInvocation(first.report)} had been acknowledged`,
  };
}

/** An answer lists drivers by name, or by name and location version. */
function nameOf(shown: unknown): unknown {
  return Array.isArray(shown) ? shown[0] : shown;
}
