// Finds a lock with two holders. redlock does not abort the signal of a holder that is paused or cut off from Redis, so
// that holder writes after its lock has expired, and two invoices get the same number.
//   npx capcheck run examples/lock/lock.ts
import { defineTest, http, node, redis, workloads } from 'capcheck';

export const env = { REDIS_URL: 'redis://redis' };

export default defineTest({
  nodes: {
    redis: redis(),
    api: node('./server.js', { count: 2, env }),
  },
  workload: workloads.uniqueIds(),
  faults: ['pause', 'partition'],
  timeoutMillis: 1000,
  client: ({ pick }) => ({
    generate: async () => (await http.post<{ number: number }>(`http://${pick('api')}:3000/invoices`)).number,
  }),
});
