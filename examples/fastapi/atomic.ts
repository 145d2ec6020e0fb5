// Finds the points that are counted twice without a model of a counter: one request must not add more than it does alone.
//   npx capcheck run examples/fastapi/atomic.ts
//   npx capcheck run examples/fastapi/atomic.ts --variant fixed
import { defineTest, http, workloads } from 'capcheck';
import service, { fixed as fixedService } from './points.ts';

export const buggy = defineTest({
  name: 'fastapi-atomic',
  nodes: service.definition.nodes,
  // Needed only for live runs on a machine without network namespaces, such as macOS.
  unconfined: 'network',
  workload: workloads.atomic({
    add: ({ caller }) => http.post(`http://gateway:3000/points?amount=${5 + caller}`),
  }),
});
export default buggy;

export const fixed = defineTest({ ...buggy.definition, nodes: fixedService.definition.nodes });
