// Finds a double charge: two requests with one key both look for an earlier charge before either inserts one.
//   npx capcheck run examples/payments/payments.ts
import { defineTest, get, node, payments, post, postgres } from 'capcheck';

export const env = { DATABASE_URL: 'postgres://postgres@db/shop' };

export default defineTest({
  nodes: {
    db: postgres({ schema: './schema.sql' }),
    api: node('./server.js', { count: 2, env }),
  },
  workload: payments(),
  operations: 40,
  client: ({ pick }) => ({
    charge: ({ idempotencyKey, ...charge }) =>
      post(`http://${pick('api')}:3000/charges`, charge, { headers: { 'idempotency-key': idempotencyKey } }),
    listCharges: ({ account }) => get(`http://${pick('api')}:3000/accounts/${account}/charges`),
  }),
});
