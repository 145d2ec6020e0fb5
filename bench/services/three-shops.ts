// The test of bench/services.ts: three shops with a Redis lock, and 30 requests (15 under faults, 15 final).
import { defineTest, healthCheck, node, post, redis } from 'capcheck';

// Client processes load this file too, with an empty environment. They do not use the nodes.
const shop = `${process.env['PROTOTYPE']}/subjects/shop.mjs`;

export default defineTest({
  nodes: { redis: redis({ engine: 'embedded' }), shop: node(shop, { count: 3 }) },
  workload: healthCheck(),
  clients: 3,
  operations: 15,
  client: ({ pick }) => ({ check: () => post(`http://${pick('shop')}/buy`) }),
});
