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

export const MATCH_LATENCY: Tradeoff = {
  name: 'match-latency',
  meaning: 'milliseconds from the request of a rider until it is answered with a driver, per match',
  rate: (millis) => `${Math.round(millis)} ms on average`,
  measure(history) {
    const all = history.view(readMatchMillis);
    return { observed: Math.round(all.reduce((sum, millis) => sum + millis, 0)), of: all.length, example: undefined };
  },
};

/** The distribution of the latency, as buckets of a cumulative histogram: unlike percentiles, they add up over runs. */
export const SLOW_MATCHES: readonly Tradeoff[] = [100, 1000].map((limit) => ({
  name: `matches-over-${limit}-ms`,
  meaning: `riders who waited more than ${limit} ms for their driver, out of all who got one`,
  measure(history) {
    const all = history.view(readMatchMillis);
    return { observed: all.filter((millis) => millis > limit).length, of: all.length, example: undefined };
  },
}));

function readMatchMillis(history: History): readonly number[] {
  return history
    .of('dispatch')
    .filter((request) => request.outcome === 'ok' && fieldsOf(resultOf(request), '{ trip, driver }')['driver'] !== null)
    .map((request) => (resultOf(request).time - request.invoke.time) / 1e6);
}
