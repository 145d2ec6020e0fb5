import assert from 'node:assert/strict';
import { defineTest, defineWorkload, invariant, library, postgres } from 'capcheck';

export default defineTest({
  nodes: { db: postgres(), app: library('./retries.js', { count: 2 }) },
  workload: defineWorkload({
    send: ({ id, random }) => ({ id, tenant: random.pick(['a', 'b', 'c']), fails: random.percent(30) }),
  }),
  operations: 40,
  guarantees: [
    // An expiry would also use up an attempt, but takes longer than a run.
    invariant(
      'a job fails only after all its attempts',
      ({ rows, effects }) => {
        for (const { id } of rows) {
          const attempts = effects('attempt').filter(({ value }) => value === id).length;
          assert.ok(attempts >= 3, `job ${id} failed after ${attempts} of 3 attempts`);
        }
        return true;
      },
      { sql: "SELECT data->'id' AS id FROM pgboss.job WHERE state = 'failed'" },
    ),
  ],
});
