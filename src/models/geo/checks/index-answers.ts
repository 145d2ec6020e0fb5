import {
  fieldsOf,
  type History,
  invalidValue,
  type Invocation,
  readTopology,
  resultOf,
} from 'capcheck/unstable/checkers';

const SHAPE = '{ drivers: [[driver, version], …], isStale }';

/** An answer of an index, with the location versions of the drivers in it. */
export interface IndexAnswer {
  readonly invocation: Invocation;
  /** The region whose index answered, derived from the completion's `node` field. */
  readonly index: string | undefined;
  readonly drivers: readonly (readonly [driver: string, version: number])[];
  /** Whether an overloaded server returned this answer from its cache. */
  readonly isStale: boolean;
  /** Whether the server reported that some quarters are missing from the answer (`isDegraded` in the completion). */
  readonly isPartial: boolean;
}

/** Successful lookups in the order of their invocations. */
export function readLookups(history: History): readonly IndexAnswer[] {
  const regions = new Map<unknown, string | undefined>(
    readTopology(history)?.servers.map(({ name, region }) => [name, region]),
  );
  return history.of('nearby').flatMap((invocation): readonly IndexAnswer[] => {
    if (invocation.outcome !== 'ok') return [];
    const result = resultOf(invocation);
    const { drivers, isStale } = fieldsOf(result, SHAPE);
    const isShown = (entry: unknown): boolean =>
      Array.isArray(entry) && typeof entry[0] === 'string' && typeof entry[1] === 'number';
    if (!Array.isArray(drivers) || !drivers.every(isShown)) throw invalidValue(result, SHAPE);
    const flags = { isStale: isStale === true, isPartial: result['isDegraded'] === true };
    return [{ invocation, index: regions.get(result['node']), drivers: drivers as IndexAnswer['drivers'], ...flags }];
  });
}
