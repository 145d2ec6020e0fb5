import {
  boundedStaleness,
  type EffectName,
  entry,
  type EntryAccessor,
  type Guarantee,
  type History,
  isUndisturbed,
  type StalenessOptions,
  visibility,
} from 'capcheck/unstable/checkers';
import { findNearbyDrivers } from 'capcheck/unstable/parts';
import { readLookups } from './location-history.ts';

export type FreshnessBounds = {
  /** Maximum time from the acknowledgement of a report until every index has it. */
  readonly staleMicros: number;
  /** The extra staleness allowed for a cached answer, which an overloaded server marks as stale. */
  readonly repeatMicros: number;
};

export function freshLocations(bounds: FreshnessBounds): Guarantee {
  return {
    ...boundedStaleness((history) => dueReports(history, bounds)),
    name: 'fresh-locations',
    promise: "In the absence of faults, a driver's location reaches every index within a fixed time.",
    parameters: bounds,
    anomalies: {
      'late-location':
        "An index lacked a driver's report for longer than the bound, although no server or link had failed.",
    },
  };
}

/** Effects that only add load. The freshness bounds must hold even under them. */
export const LOAD: readonly EffectName[] = ['contended', 'overload'];

/**
 * Builds the staleness checker's options. A lookup is checked only if no fault was active for the length of the bound
 * before it. Such a lookup must not return an outdated location, or miss a driver who has stayed in the cell.
 */
function dueReports(history: History, { staleMicros, repeatMicros }: FreshnessBounds): StalenessOptions {
  const [isFaultFree, wasFaultFree] = [staleMicros, staleMicros + repeatMicros].map((micros) =>
    isUndisturbed(history, micros * 1000, LOAD),
  );
  const lookups = new Map(
    history
      .view(readLookups)
      .filter(({ invocation, isStale, isPartial }) => !isPartial && (isStale ? wasFaultFree : isFaultFree)!(invocation))
      .map((lookup) => [lookup.invocation, lookup]),
  );
  const staying = Map.groupBy(
    findNearbyDrivers(history, { report: 'locate', lookup: 'nearby' }, Infinity),
    ({ request }) => request,
  );
  const versionOf = entry.fields('driver', 'version');
  const nearby: EntryAccessor = (_, read) => {
    const drivers = lookups.get(read)?.drivers;
    if (drivers === undefined) return [];
    const missing = (staying.get(read) ?? []).filter(({ driver }) => drivers.every(([name]) => name !== driver));
    return [
      ...drivers.map(([key, value]) => ({ key, value })),
      ...missing.map(({ report }) => visibility(report, false)),
    ];
  };
  return {
    bound: { micros: (read) => staleMicros + (lookups.get(read)?.isStale === true ? repeatMicros : 0) },
    versioned: true,
    operations: {
      reads: { nearby },
      writes: { locate: (invoke, report) => [versionOf(invoke), visibility(report)] },
      ignore: ['drive', 'track', 'ride', 'travel', 'bookings', 'publish-map'],
    },
    kind: 'late-location',
  };
}
