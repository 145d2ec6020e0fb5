import assert from 'node:assert';
import { command, defineTest, defineWorkload, postgres } from 'capcheck';
import { calls } from '../common/commands.ts';

export default defineTest({
  nodes: { db: postgres(), app: command(['jobs'], { count: 2 }) },
  workload: defineWorkload({ insert: () => ({ delaySeconds: 3600 }), cancel: ({ earlier }) => earlier('insert') }),
  client: calls('insert', 'cancel'),
  guarantees: ({ invariant }) => [
    invariant('a waiting job is cancelled at once', ({ ok }) => {
      for (const { input, output } of ok('cancel'))
        assert(output === 'cancelled', `job ${input} is still ${String(output)}`);
    }),
  ],
});
