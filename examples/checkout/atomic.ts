// Finds the double charge without an invariant: a payment that is interrupted and retried has two effects.
//   npx capcheck run examples/checkout/atomic.ts
//   npx capcheck run examples/checkout/atomic.ts --variant fixed
import { defineTest, http, workloads } from 'capcheck';
import fixedService from './checkout-fixed.ts';
import service from './checkout.ts';

const api = (host: string, token: string) =>
  http.client({ baseUrl: `http://${host}:3000`, headers: { authorization: token } });

export const buggy = defineTest({
  name: 'checkout-atomic',
  nodes: service.definition.nodes,
  async setup() {
    const { token } = await http.post<{ token: string }>('http://api1:3000/users', { name: 'Ada' });
    const { id } = await api('api1', token).post<{ id: number }>('/orders', { amount: 900 });
    return { token, id };
  },
  workload: workloads.atomic({
    order: ({ pick, setup, caller }) => api(pick('api'), setup.token).post('/orders', { amount: 100 + caller }),
    pay: ({ pick, setup }) =>
      api(pick('api'), setup.token).post(`/orders/${setup.id}/payment`, { card: 'pm_card_visa' }),
  }),
});
export default buggy;

export const fixed = defineTest({ ...buggy.definition, nodes: fixedService.definition.nodes });
