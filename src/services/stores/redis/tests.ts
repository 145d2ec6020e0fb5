import { contactHost, defineSetting, type SettingClaim, type StoreSetting } from '../bundled/defaults.ts';
import { readingLocally } from '../clients/database-client.ts';
import { redisLists } from './client.ts';
import { redis } from './redis.ts';
import { askSentinel } from './sentinel.ts';

const MIN_REPLICAS = { 'min-replicas-to-write': 1, 'min-replicas-max-lag': 1 };

function setting(requiresReplica: boolean, claim: SettingClaim): StoreSetting {
  return defineSetting('redis', 3_000, {
    ...claim,
    ...redisLists('n', { isolation: 'strict-serializable', host: (context) => askSentinel(contactHost(context)) }),
    replicas: readingLocally('n', 'txn', redisLists('n')),
    nodes: { n: redis({ count: 3, persistence: 'everysec', settings: requiresReplica ? MIN_REPLICAS : {} }) },
    // After a pause, a sentinel takes part in no failover for 30 seconds (TILT mode), which is most of a run.
    faults: ['partition', 'crash'],
  });
}

export const minReplicas: StoreSetting = setting(true, {
  description: 'a master without a replica rejects writes, but only after a second',
  expect: 'violated',
});

const asynchronous: StoreSetting = setting(false, {
  description: 'the master acknowledges writes before they are replicated',
  expect: 'violated',
});

export default asynchronous;
