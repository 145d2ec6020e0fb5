// Finds a double charge: two requests with one key both look for an earlier charge before either inserts one.
//   npx capcheck run examples/payments/payments.ts
import { defineTest, http, node, postgres, workloads } from 'capcheck';

export const env = { DATABASE_URL: 'postgres://postgres@db/shop' };

export default defineTest({
  nodes: {
    db: postgres({ schema: './schema.sql' }),
    api: node('./server.js', { count: 2, env }),
  },
  workload: workloads.payments(),
  operations: 40,
  client: ({ pick }) => ({
    charge: ({ idempotencyKey, ...charge }) =>
      http.post(`http://${pick('api')}:3000/charges`, charge, { headers: { 'idempotency-key': idempotencyKey } }),
    listCharges: ({ account }) => http.get(`http://${pick('api')}:3000/accounts/${account}/charges`),
  }),
});
