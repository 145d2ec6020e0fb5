import { deepEqual } from 'node:assert/strict';
import { defineTest, defineWorkload, library, redis } from 'capcheck';

const KEYS = ['a', 'b', 'c', 'd', 'e'];

/** Tests a module that keeps values of Redis in memory: long after the last write, no copy may be stale. */
export function cacheTest(module: string) {
  return defineTest({
    nodes: { redis: redis(), app: library(module, { count: 2 }) },
    workload: defineWorkload({
      write: ({ id, random }) => ({ key: random.pick(KEYS), value: `v${id}` }),
      read: { access: 'read', weight: 3, input: ({ random }) => random.pick(KEYS) },
      compare: { access: 'read', weight: 0, final: true, input: () => KEYS },
    }),
    guarantees: ({ invariant }) => [
      invariant('no copy stays stale', ({ final }) => deepEqual(final('compare').cached, final('compare').stored)),
    ],
  });
}
