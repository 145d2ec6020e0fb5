// Finds a job that is applied twice: BullMQ runs a job again if its worker does not complete it in time.
//   npx capcheck run examples/jobs/jobs.ts
import { defineTest, exactlyOnce, http, node, redis, type Workload } from 'capcheck';

/** Every acknowledged deposit is in the final ledger exactly once. */
const deposits: Workload<{ deposit(id: number): unknown; readLedger(): number[] }> = {
  name: 'deposits',
  operations: { deposit: { access: 'write' }, 'read-ledger': { access: 'read' } },
  guarantees: [exactlyOnce({ requests: { f: 'deposit' }, reads: { f: 'read-ledger' } })],
  generator: () => ({ next: (id) => ['deposit', id], final: () => [['read-ledger', null]] }),
};

export const env = { REDIS_URL: 'redis://redis' };

export default defineTest({
  nodes: {
    redis: redis(),
    api: node('./api.js', { env }),
    worker: node('./worker.js', { count: 2, env }),
  },
  workload: deposits,
  operations: 30,
  recoveryMillis: 15_000,
  client: () => ({
    deposit: (id) => http.post('http://api:3000/deposits', { id }),
    readLedger: () => http.get<number[]>('http://api:3000/ledger'),
  }),
});
