import type { History, Invocation } from '../../history/history.ts';
import { plainValue } from '../../history/text/values.ts';
import type { Guarantee } from './guarantee.ts';

/**
 * Wraps guarantees so that they are vacuous instead of passing if some kind of operation never succeeded. Otherwise a
 * system could pass even though all its reads fail.
 *
 * @param secondary see {@link withSecondary}
 */
export function unlessUntested(primary: readonly Guarantee[], secondary: readonly Guarantee[]): readonly Guarantee[] {
  return withSecondary(primary, secondary).map((guarantee) =>
    vacuousIf(guarantee, (history) => describeKindsWithout(history, ({ outcome }) => outcome === 'ok')[0]),
  );
}

/** Marks a guarantee as one that even a narrowed search must exercise. */
export function required(guarantee: Guarantee): Guarantee {
  return { ...guarantee, isRequired: true };
}

/** The guarantees of a test. Its author has named its own, and its workload's first, so those are required. */
export function askedFor(ofWorkload: readonly Guarantee[], own: readonly Guarantee[]): readonly Guarantee[] {
  return [...ofWorkload.slice(0, 1).map(required), ...ofWorkload.slice(1), ...own.map(required)];
}

/**
 * Concatenates the primary and secondary guarantees. When all primary guarantees are vacuous, the secondary guarantees
 * become vacuous too, so that they cannot make an untested run pass.
 */
export function withSecondary(primary: readonly Guarantee[], secondary: readonly Guarantee[]): readonly Guarantee[] {
  const whyUntested = (history: History): string | undefined =>
    primary.length > 0 && primary.every((guarantee) => history.view(guarantee.check).verdict === 'vacuous')
      ? 'no other guarantee was tested'
      : undefined;
  return [...primary, ...secondary.map((guarantee) => vacuousIf(guarantee, whyUntested))];
}

/** Wraps a guarantee so that it is vacuous instead of passing when `findReason` returns a reason. */
export function vacuousIf(guarantee: Guarantee, findReason: (history: History) => string | undefined): Guarantee {
  return {
    ...guarantee,
    check(history) {
      const verdict = history.view(guarantee.check);
      if (verdict.verdict === 'violated' || verdict.verdict === 'unknown') return verdict;
      const reason = findReason(history);
      return reason === undefined ? verdict : { verdict: 'vacuous', exercised: verdict.exercised, reason };
    },
  };
}

/** Describes each kind of operation that never had a wanted outcome, with its most frequent error. */
export function describeKindsWithout(
  history: History,
  isWanted: (operation: Invocation) => boolean,
): readonly string[] {
  return [...Map.groupBy(history.invocations, ({ invoke }) => invoke.f)]
    .filter(([, operations]) => !operations.some(isWanted))
    .map(([f, operations]) => `${f} never succeeded; ${describeCommonError(operations)}`);
}

/** Describes the most frequent error of some operations. */
export function describeCommonError(operations: readonly Invocation[]): string {
  const byError = Map.groupBy(operations, ({ completion }) => plainValue(completion?.error ?? 'no reply'));
  const [error, { length }] = [...byError].reduce((a, b) => (b[1].length > a[1].length ? b : a));
  return `${length} of ${operations.length} attempts ended with: ${error}`;
}
