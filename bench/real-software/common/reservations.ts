import { defineTest, library, redis, workloads } from 'capcheck';

export default defineTest({
  nodes: { redis: redis({ engine: 'server', persistence: 'always' }), app: library('./reservations.js') },
  // A read during the run could see a reservation that later expires.
  workload: workloads.set({ onlyFinalReads: true }),
  targets: ['redis'],
  faults: ['crash'],
});
