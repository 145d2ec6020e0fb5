import type { Limit } from './limit.ts';

export const STORE_LIMITS: Readonly<Record<string, Limit>> = {
  'postgres-statements': {
    feature: 'PostgreSQL',
    difference:
      'a statement can be overtaken only at its start, at a lock and before its commit, and autovacuum is off',
  },
  pglite: {
    feature: 'PGlite, a substitute for PostgreSQL',
    difference:
      "it runs one transaction at a time, so races between them are not tested; install PostgreSQL, and use postgres({ engine: 'server' })",
  },
  'embedded-redis': {
    feature: 'js-redis-server, a substitute for Redis',
    difference:
      "its timing, error texts and unspecified orders differ; confirm the verdict with redis({ engine: 'server' })",
  },
};
