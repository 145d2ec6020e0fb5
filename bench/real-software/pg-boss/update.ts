import { defineTest, defineWorkload, library, postgres } from 'capcheck';

export default defineTest({
  nodes: { db: postgres(), app: library('./update.js', { count: 2 }) },
  workload: defineWorkload({ save: ({ id, random }) => ({ article: random.pick(['a', 'b', 'c']), revision: id }) }),
  guarantees: ({ invariant }) => [
    // The output of a job is the data that its worker got.
    invariant('an active job is not updated', ({ rows }) => rows.length === 0, {
      sql: "SELECT data, output FROM pgboss.job WHERE state = 'completed' AND data <> output",
    }),
  ],
});
