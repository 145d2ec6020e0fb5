import { forEachKey } from '../../checkers/core/each-key.ts';
import type { CallShape } from '../../checkers/core/operations/signatures.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { MONOTONIC_BY_TIMESTAMPS } from '../../checkers/monotonic/by-timestamps.ts';
import { MONOTONIC } from '../../checkers/monotonic/check-monotonic.ts';
import { isOrdered, valuesIn } from '../../checkers/monotonic/observations.ts';
import { isPlainObject } from '../../history/canonical.ts';
import { checkOptions, is } from '../../support/options.ts';
import type { Workload } from '../workload.ts';

const VALUE = 'a number, a string, or a tuple such as [term, index]';
const everyValue = (result: unknown, fits: (value: unknown) => boolean): boolean =>
  [...valuesIn(result).values()].every(fits);

const SHAPES: Readonly<Record<string, CallShape>> = {
  generate: { result: { expected: VALUE, fits: (result) => isOrdered(valuesIn(result).get(undefined)) } },
  inc: {
    result: {
      expected: 'its new value, or {key: value} if it specifies a key',
      fits: (result) => everyValue(result, isOrdered),
    },
    repeats: (argument, result) => argument === null || isPlainObject(result),
  },
  read: {
    result: {
      expected: `${VALUE}, or a map from keys to such values`,
      fits: (result) => everyValue(result, (value) => value === null || isOrdered(value)),
    },
  },
};

export interface MonotonicOptions {
  /** With `timestamps`, values must increase with the store's timestamps, instead of in real time. */
  readonly assume?: readonly 'timestamps'[];
}

/**
 * A source of increasing values, such as timestamps or sequence numbers: `generate` returns a value that is greater than
 * every value returned before it began. A recorded history may also have `read` and `inc`; see docs/reference/workloads.md.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.monotonic(),
 *   client: () => ({ generate: () => http.post<number>('http://api/invoice-numbers') }),
 * });
 * ```
 */
export function monotonic(
  options: MonotonicOptions = {},
): Workload<{ generate(): number | string | readonly (number | string)[] }> {
  checkOptions('monotonic()', options, { assume: is.listOf(is.oneOf(['timestamps'])) });
  const guarantee = options.assume?.includes('timestamps') === true ? MONOTONIC_BY_TIMESTAMPS : MONOTONIC;
  return {
    name: 'monotonic',
    operations: {
      generate: { access: 'write', hasResult: true },
      inc: { access: 'write', hasResult: true },
      read: { access: 'read' },
    },
    guarantees: [
      validated(forEachKey({ ...guarantee, property: { name: 'consistency', of: 'the values' } }), {
        shapes: SHAPES,
        takesNothing: ['generate', 'read'],
      }),
    ],
    generator: () => ({ next: () => ['generate', null], final: () => [['generate', null]] }),
  };
}
