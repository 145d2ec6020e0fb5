import { defineTest, defineWorkload, http, library, redis } from 'capcheck';

export default defineTest({
  nodes: { redis: redis(), app: library('./reports.js', { count: 2 }) },
  setup: () => http.post('http://app1:7411/schedule', null),
  workload: defineWorkload({ upcoming: { access: 'read', final: true } }),
  guarantees: ({ invariant }) => [
    invariant('a schedule has at most one next run', ({ ok }) =>
      ok('upcoming').every(({ output }) => output.length <= 1),
    ),
  ],
});
