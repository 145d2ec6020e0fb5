import assert from 'node:assert';
import { defineTest, defineWorkload, redis } from 'capcheck';
import { call, python } from '../common/commands.ts';

export default defineTest({
  nodes: { redis: redis(), app: python('app.py', '{"maintenance_interval": 1}') },
  workload: defineWorkload({ enqueue: ({ id }) => `job${id}`, failures: { access: 'read', final: true, weight: 0 } }),
  client: (context) => ({
    enqueue: call(context, 'enqueue'),
    failures: call<Record<string, string>>(context, 'failures'),
  }),
  guarantees: ({ invariant }) => [
    // A job that ran may fail for other reasons, such as a broken connection while its result is stored.
    invariant('a job that is reported as stuck never ran', ({ final, effects }) => {
      for (const { value } of effects('ran')) {
        const reason = final('failures')[value];
        assert(!reason?.includes('stuck'), `${value} ran, and failed with: ${reason}`);
      }
    }),
  ],
});
