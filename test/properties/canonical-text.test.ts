import * as fc from 'fast-check';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { canonicalText, sameValue, ValueTable } from '../../src/history/canonical.ts';
import { scaled } from '../helpers/scale.ts';

/** Few different values, so that equal ones and near misses are frequent. */
const { value } = fc.letrec((tie) => ({
  value: fc.oneof({ maxDepth: 3 }, tie('scalar'), tie('array'), tie('object')),
  scalar: fc.constantFrom<unknown>(0, 1, '1', '', null, 'null', true, '[]', 2n ** 60n, 2n ** 60n + 1n, 1.5, Infinity),
  array: fc.array(tie('value'), { maxLength: 2 }),
  object: fc.dictionary(fc.constantFrom('a', 'b', '1', '__proto__'), tie('value'), {
    maxKeys: 2,
    noNullPrototype: true,
  }),
}));

test('canonical texts and value numbers are equal exactly for deeply equal values', async () => {
  await fc.assert(
    fc.property(value, value, (a, b) => {
      const table = new ValueTable();
      const equal = isDeepStrictEqual(a, b);
      expect(canonicalText(a) === canonicalText(b)).toBe(equal);
      expect(sameValue(a, b)).toBe(equal);
      expect(table.idOf(a) === table.idOf(b)).toBe(equal);
    }),
    { numRuns: scaled(2_000) },
  );
});
