// Finds the double charge without a model of payments: no serial order of two equal requests leaves two rows.
//   npx capcheck run examples/payments/atomic.ts
//   npx capcheck run examples/payments/atomic.ts --variant fixed
import { defineTest, http, workloads } from 'capcheck';
import fixedService from './payments-fixed.ts';
import service from './payments.ts';

export const buggy = defineTest({
  name: 'payments-atomic',
  nodes: service.definition.nodes,
  workload: workloads.atomic({
    charge: ({ pick }) =>
      http.post(
        `http://${pick('api')}:3000/charges`,
        { account: 'ada', amount: 500 },
        { headers: { 'idempotency-key': 'lamp' } },
      ),
  }),
});
export default buggy;

export const fixed = defineTest({ ...buggy.definition, nodes: fixedService.definition.nodes });
