import { type Claim, contactHost, defineSetting, type Setting } from '../bundled/defaults.ts';
import { lists, type Step } from '../bundled/lists.ts';
import { classified } from '../requests.ts';
import { connect } from './connection.ts';
import { redis } from './redis.ts';
import { askSentinel } from './sentinel.ts';

const MIN_REPLICAS = { 'min-replicas-to-write': 1, 'min-replicas-max-lag': 1 };

function setting(requiresReplica: boolean, claim: Claim): Setting {
  return defineSetting('redis', 3_000, {
    ...claim,
    ...lists('strict-serializable'),
    nodes: { n: redis({ count: 3, persistence: 'everysec', settings: requiresReplica ? MIN_REPLICAS : {} }) },
    // After a pause, a sentinel takes part in no failover for 30 seconds (TILT mode), which is most of a run.
    faults: ['partition', 'crash'],
    async client(context) {
      const client = await connect(await askSentinel(contactHost(context)));
      return {
        async txn(steps: readonly Step[]) {
          const transaction = client.multi();
          for (const [f, key, element] of steps)
            if (f === 'append') transaction.rpush(String(key), element);
            else transaction.lrange(String(key), 0, -1);
          const replies = await classified(transaction.exec());
          return steps.map((step, i): Step => {
            const [error, reply] = replies?.[i] ?? [new Error('no reply')];
            if (error !== null) throw error;
            return step[0] === 'append' ? step : ['r', step[1], (reply as readonly string[]).map(Number)];
          });
        },
        close: () => client.disconnect(),
      };
    },
  });
}

export const minReplicas: Setting = setting(true, {
  description: 'a master without a replica rejects writes, but only after a second',
  expect: 'violated',
});

const asynchronous: Setting = setting(false, {
  description: 'the master acknowledges writes before they are replicated',
  expect: 'violated',
});

export default asynchronous;
