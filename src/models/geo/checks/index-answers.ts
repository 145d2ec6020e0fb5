import { fieldsOf, type History, invalidValue, type Invocation, resultOf } from 'capcheck/checkers';

const SHAPE = '{ cell, drivers: [[driver, version], …], index, isStale }';

/** An answer of an index, with the location versions of the drivers in it. */
export interface IndexAnswer {
  readonly invocation: Invocation;
  readonly index: string;
  /** Equal for lookups of the same cell or circle. */
  readonly area: string;
  readonly drivers: readonly (readonly [driver: string, version: number])[];
  /** Whether it is an earlier answer, repeated under load. */
  readonly isStale: boolean;
}

/** Successful lookups in the order of their invocations. */
export function readLookups(history: History): readonly IndexAnswer[] {
  return history.of('nearby').flatMap((invocation): readonly IndexAnswer[] => {
    if (invocation.outcome !== 'ok') return [];
    const result = resultOf(invocation);
    const { cell, at, radiusMeters, drivers, index, isStale } = fieldsOf(result, SHAPE);
    const isShown = (entry: unknown): boolean =>
      Array.isArray(entry) && typeof entry[0] === 'string' && typeof entry[1] === 'number';
    if (typeof cell !== 'string' || typeof index !== 'string' || !Array.isArray(drivers) || !drivers.every(isShown))
      throw invalidValue(result, SHAPE);
    const area = JSON.stringify([cell, at, radiusMeters]);
    return [{ invocation, index, area, drivers: drivers as IndexAnswer['drivers'], isStale: isStale === true }];
  });
}
