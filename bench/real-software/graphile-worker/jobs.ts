import assert from 'node:assert/strict';
import { defineTest, defineWorkload, invariant, library, postgres } from 'capcheck';

export default defineTest({
  nodes: { db: postgres(), app: library('./jobs.js', { count: 2 }) },
  workload: defineWorkload({ add: ({ id, random }) => ({ id, queue: random.pick(['a', 'b', 'c', 'd']) }) }),
  operations: 60,
  guarantees: [
    // The jobs of a crashed worker stay locked for four hours, which cannot be shortened.
    invariant(
      'a job is stored until it has finished',
      ({ ok, effects, rows }) => {
        const known = new Set([...rows, ...effects('finished').map(({ value }) => value)].map(({ id }) => id));
        for (const { input } of ok('add')) assert.ok(known.has(input.id), `job ${input.id} is lost`);
      },
      { sql: "SELECT payload->'id' AS id FROM graphile_worker._private_jobs", optional: ['_private_jobs'] },
    ),
    invariant('the jobs of a queue run in series', ({ effects }) => {
      for (const { value: job, atMillis } of effects('finished')) {
        const last = effects('started').findLast(
          (start) => start.value.queue === job.queue && start.atMillis < atMillis,
        );
        assert.equal(last?.value.id, job.id, `job ${last?.value.id} started during job ${job.id}`);
      }
    }),
  ],
});
