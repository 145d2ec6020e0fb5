// ioredis 4.16.0 (its issues 800 and 965): if a connection breaks within the reply to a MULTI, the rest of the transaction
// is sent again, and later replies reach the wrong callers.
import { defineTest, http, node, redis } from 'capcheck';

export default defineTest({
  nodes: { redis: redis(), api: node('./ioredis-api.js', { count: 2 }) },
  workload: 'echo',
  client: ({ pick }) => ({
    echo: (text: string) => http.get(`http://${pick('api')}:3000/${encodeURIComponent(text)}`),
  }),
});
