import { defineTest, library, redis, workloads } from 'capcheck';

export default defineTest({
  nodes: { redis: redis(), app: library('./quota.js', { count: 3 }) },
  workload: workloads.limit({ max: 3 }),
});
