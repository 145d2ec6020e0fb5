import { defineTest, library, redis, workloads } from 'capcheck';

export default defineTest({
  nodes: { redis: redis(), app: library('./invoices.js', { count: 3 }) },
  workload: workloads.uniqueIds(),
});
