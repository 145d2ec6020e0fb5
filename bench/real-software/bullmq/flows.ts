import { deepEqual } from 'node:assert/strict';
import { defineTest, defineWorkload, library, redis } from 'capcheck';

export default defineTest({
  nodes: { redis: redis(), app: library('./orders.js', { count: 2 }) },
  workload: defineWorkload({ order: ({ id }) => id, failedChildren: { access: 'read', weight: 0, final: true } }),
  guarantees: ({ invariant }) => [
    invariant('a failed child fails its parent', ({ final }) => {
      for (const child of final('failedChildren')) deepEqual(child, { ...child, parent: 'failed' });
    }),
  ],
});
