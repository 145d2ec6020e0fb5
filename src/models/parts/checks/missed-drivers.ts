import { cite, fieldsOf, type Measure, resultOf, sentence, type Tradeoff } from 'capcheck/unstable/checkers';
import { findNearbyDrivers, type LocationNames, type NearbyDriver, RECENT_MICROS } from './nearby-drivers.ts';

/** Measures how often a lookup misses a driver. This is the cost of letting any server answer queries from memory. */
export function missedDrivers(names: LocationNames): Tradeoff {
  return {
    name: 'missed-drivers',
    meaning:
      'drivers missing from a lookup of their cell, out of all drivers whose last report placed them there and ' +
      'was acknowledged in the preceding five seconds',
    measure: (history) => measure(findNearbyDrivers(history, names, RECENT_MICROS)),
  };
}

function measure(due: readonly NearbyDriver[]): Measure {
  const missed = due.filter(({ request, driver }) => {
    const { drivers } = fieldsOf(resultOf(request), '{ cell, drivers }');
    return !(Array.isArray(drivers) && drivers.some((shown: unknown) => nameOf(shown) === driver));
  });
  const [first] = missed;
  return {
    observed: missed.length,
    of: due.length,
    example:
      first &&
      sentence`${first.request} missed ${cite.value(first.driver)}, although ${first.report} had been acknowledged`,
  };
}

/** Returns the driver's name from a lookup result, where a driver is either a name or a `[name, version]` pair. */
function nameOf(shown: unknown): unknown {
  return Array.isArray(shown) ? shown[0] : shown;
}
