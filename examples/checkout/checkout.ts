// Finds a double charge: a server fails after Stripe has charged the card, and before it has committed the payment.
//   npx capcheck run examples/checkout/checkout.ts
import assert from 'node:assert/strict';
import { defineTest, defineWorkload, http, node, paymentProvider, postgres } from 'capcheck';

export const env = { DATABASE_URL: 'postgres://postgres@db/shop', STRIPE_KEY: 'sk_test_fake' };

export default defineTest({
  nodes: {
    db: postgres({ schema: './schema.sql' }),
    api: node('./server.js', { count: 2, env }),
    stripe: paymentProvider(),
  },
  setup: ({ pick }) => http.post<{ token: string }>(`http://${pick('api')}:3000/users`, { name: 'Ada' }),
  workload: defineWorkload({
    order: ({ random }) => ({ amount: random.between(100, 5000) }),
    pay: { weight: 2, final: true, input: ({ earlier }) => ({ id: earlier('order').id, card: 'pm_card_visa' }) },
  }),
  client: ({ pick, setup }) => {
    const api = http.client({ baseUrl: () => `http://${pick('api')}:3000`, headers: { authorization: setup.token } });
    return {
      order: (order) => api.post<{ id: number }>('/orders', order),
      pay: ({ id, card }) => api.post<{ payment: string }>(`/orders/${id}/payment`, { card }),
    };
  },
  guarantees: ({ invariant }) => [
    invariant('no order is charged twice', ({ effects }) => {
      const orders = effects('charge').map(({ value }) => value.metadata.order);
      assert.deepEqual(
        orders.filter((order, i) => orders.indexOf(order) < i),
        [],
      );
    }),
    invariant(
      'no payment is lost',
      ({ ok, rows }) =>
        ok('pay').every(({ input, output }) =>
          rows.some((row) => row['id'] === input.id && row['payment'] === output.payment),
        ),
      { sql: 'SELECT id, payment FROM orders' },
    ),
  ],
});
