// Finds the double charge of the Flask service without a model of payments.
//   npx capcheck run examples/flask/atomic.ts
//   npx capcheck run examples/flask/atomic.ts --variant fixed
import { defineTest, http, workloads } from 'capcheck';
import service, { fixed as fixedService } from './shop.ts';

export const buggy = defineTest({
  name: 'flask-atomic',
  nodes: service.definition.nodes,
  // Needed only for live runs on a machine without network namespaces, such as macOS.
  unconfined: 'network',
  workload: workloads.atomic({
    charge: ({ pick }) =>
      http.post(
        `http://${pick('api')}:8000/charges`,
        { account: 'ada', amount: 500 },
        { headers: { 'idempotency-key': 'lamp' } },
      ),
  }),
});
export default buggy;

export const fixed = defineTest({ ...buggy.definition, nodes: fixedService.definition.nodes });
