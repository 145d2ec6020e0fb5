import { defineTest, defineWorkload, redis } from 'capcheck';
import { calls, python } from '../common/commands.ts';

export default defineTest({
  nodes: { redis: redis(), app: python('app.py') },
  workload: defineWorkload({ follow: ({ id }) => id }),
  client: calls('follow'),
  guarantees: ({ invariant }) => [
    invariant('a job is pending until it is complete', ({ ok }) =>
      ok('follow').every(({ output }) => output === 'complete'),
    ),
  ],
});
