import { defineTest, library, redis, workloads } from 'capcheck';

export default defineTest({
  nodes: { a: redis(), b: redis(), c: redis(), app: library('./printer.js', { count: 3 }) },
  workload: workloads.semaphore(),
});
