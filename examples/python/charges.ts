// Finds a double charge in Python services: the shop repeats a charge whose reply was lost.
//   npx capcheck run examples/python/charges.ts
//   npx capcheck run examples/python/charges.ts --variant fixed
//   npx capcheck live examples/python/charges.ts
import { command, defineTest, http, workloads } from 'capcheck';

const bank = command(['python3', 'bank.py']);
const env = { BANK_URL: 'http://bank:9000' };

export const buggy = defineTest({
  nodes: { bank, shop: command(['python3', 'shop.py'], { env }) },
  workload: workloads.payments(),
  recoveryMillis: 2_000,
  client: () => ({
    charge: ({ idempotencyKey, ...order }) =>
      http.post('http://shop:8000/orders', order, { headers: { 'idempotency-key': idempotencyKey } }),
    async listCharges({ account }) {
      const charges = await http.get<{ reference: string; amount: number }[]>(`http://bank:9000/accounts/${account}`);
      return charges.map(({ reference, amount }) => ({ idempotencyKey: reference, amount }));
    },
  }),
});
export default buggy;

export const fixed = defineTest({
  ...buggy.definition,
  nodes: { bank, shop: command(['python3', 'shop.py', '--send-key'], { env }) },
});
