// Finds points that are counted twice: a Node gateway retries a request that a FastAPI service has already applied to Redis.
//   pip install -r examples/fastapi/requirements.txt
//   npx capcheck run examples/fastapi/points.ts
//   npx capcheck run examples/fastapi/points.ts --variant fixed
import { command, defineTest, http, node, redis, workloads } from 'capcheck';

const uvicorn = ['uvicorn', '--host', '0.0.0.0', '--port', '8000', 'points:app'];
const env = { REDIS_URL: 'redis://redis' };

export const buggy = defineTest({
  nodes: { redis: redis(), api: command(uvicorn, { env }), gateway: node('./gateway.js') },
  workload: workloads.counter(),
  operations: 40,
  client: () => ({
    add: (amount) => http.post(`http://gateway:3000/points?amount=${amount}`),
    read: () => http.get<number>('http://gateway:3000/points'),
  }),
});
export default buggy;

export const fixed = defineTest({
  ...buggy.definition,
  nodes: { ...buggy.definition.nodes, api: command(uvicorn, { env: { ...env, DEDUPLICATE: '1' } }) },
});
