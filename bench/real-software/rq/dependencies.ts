import assert from 'node:assert';
import { defineTest, defineWorkload, redis } from 'capcheck';
import { call, python } from '../common/commands.ts';

export default defineTest({
  nodes: { redis: redis(), app: python('app.py', '{}') },
  workload: defineWorkload({ chain: ({ id }) => `job${id}`, registries: { access: 'read', final: true, weight: 0 } }),
  client: (context) => ({
    chain: call(context, 'chain'),
    registries: call<{ finished: string[]; deferred: string[] }>(context, 'registries'),
  }),
  guarantees: ({ invariant }) => [
    invariant('no job waits for a finished one', ({ ok, final, effects }) => {
      const { finished, deferred } = final('registries');
      const ran = new Set(effects('ran').map(({ value }) => value));
      for (const { input } of ok('chain')) {
        const waits = deferred.includes(`after-${input}`) && !ran.has(`after-${input}`);
        assert(!(waits && finished.includes(input)), `${input} has finished, and its dependent still waits`);
      }
    }),
  ],
});
