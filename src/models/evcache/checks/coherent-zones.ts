import {
  checkConvergence,
  type Entry,
  fieldsOf,
  type Guarantee,
  invalidValue,
  isFields,
  type Operation,
} from 'capcheck/unstable/checkers';

/**
 * The servers' final cache entries must agree. A missing entry is always allowed, and a deleted entry has the value
 * null.
 */
export const COHERENT_ZONES: Guarantee = {
  name: 'coherent-zones',
  property: { name: 'convergence', of: 'cached values' },
  promise: 'After recovery, all copies of a cache that have an entry for a key agree on its value, or on its deletion.',
  evidence: 'white-box',
  anomalies: { 'incoherent-copies': 'Two copies of a cache still had different values for a key after recovery.' },
  check: (history) =>
    checkConvergence(history, {
      operations: false,
      replicas: { observation: 'cached', entries: cachedEntries, allowMissing: true },
      kind: 'incoherent-copies',
    }),
};

const SHAPE = '{ entries: { key: { value } } }';

/** Parses the entries in a `cached` observation. */
export function cachedEntries(observation: Operation): readonly Entry[] {
  const { entries } = fieldsOf(observation, SHAPE);
  if (!isFields(entries)) throw invalidValue(observation, SHAPE);
  return Object.entries(entries).map(([key, cached]) => {
    if (!isFields(cached) || !('value' in cached)) throw invalidValue(observation, SHAPE);
    return { key, value: cached['value'] };
  });
}
