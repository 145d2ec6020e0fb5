import assert from 'node:assert/strict';
import { defineTest, defineWorkload, library, postgres } from 'capcheck';

export default defineTest({
  nodes: { db: postgres(), app: library('./rows.js', { count: 2 }) },
  workload: defineWorkload({
    page: { access: 'read', input: ({ id }) => id },
    divide: ({ random }) => random.below(20),
  }),
  guarantees: ({ invariant }) => [
    invariant('a query returns its own rows', ({ ok }) => {
      for (const { input, output } of ok('page'))
        assert.deepEqual(
          output,
          Array.from({ length: 10 }, (_, index) => ({ n: input + index })),
        );
    }),
  ],
});
