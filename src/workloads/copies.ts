// Building blocks for the `copies` of a workload.
import { compareCanonically } from '../history/canonical.ts';

/** A store may return an empty list for a key that has no value. */
export function nullIfEmpty(value: unknown): unknown {
  return Array.isArray(value) && value.length === 0 ? null : value;
}

/** Sorts a list whose order means nothing. Duplicates stay, since a replica that has one differs from the others. */
export function sorted(list: unknown): unknown {
  return Array.isArray(list) ? nullIfEmpty(list.toSorted(compareCanonically)) : list;
}
