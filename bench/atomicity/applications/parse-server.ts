// Parse Server 9.12.0 (Node, Express, MongoDB's driver). APP is a folder in which the npm package parse-server is installed.
import { defineTest, http, mongodb, node, workloads } from 'capcheck';

const env = {
  PARSE_SERVER_APPLICATION_ID: 'app',
  PARSE_SERVER_MASTER_KEY: 'master-key',
  PARSE_SERVER_DATABASE_URI: 'mongodb://db/parse',
  PARSE_SERVER_LOGS_FOLDER: 'null',
};

const baseUrl = 'http://api:1337/parse';
const headers = { 'x-parse-application-id': 'app' };
const api = http.client({ baseUrl, headers });
const admin = http.client({ baseUrl, headers: { ...headers, 'x-parse-master-key': 'master-key' } });
const create = async (path: string, body: object) => (await admin.post<{ objectId: string }>(path, body)).objectId;
const relation = (__op: string, objectId: string) => ({
  __op,
  objects: [{ __type: 'Pointer', className: '_User', objectId }],
});

export default defineTest({
  nodes: {
    db: mongodb({ count: 1 }),
    api: node(`${process.env['APP']}/node_modules/parse-server/bin/parse-server`, { env }),
  },
  async setup() {
    const ada = await create('/users', { username: 'ada', password: 'first-secret' });
    const bob = await create('/users', { username: 'bob', password: 'other-secret' });
    await create('/installations', { deviceType: 'android', installationId: 'tablet' });
    return { bob, post: await create('/classes/Post', { views: 0, likes: relation('AddRelation', ada) }) };
  },
  workload: workloads.atomic({
    signUp: () => api.post('/users', { username: 'eve', password: 'third-secret' }),
    install: () => api.post('/installations', { deviceType: 'android', installationId: 'phone' }),
    view: ({ setup }) => api.put(`/classes/Post/${setup.post}`, { views: { __op: 'Increment', amount: 1 } }),
    like: ({ setup }) => api.put(`/classes/Post/${setup.post}`, { likes: relation('AddRelation', setup.bob) }),
    unlike: ({ setup }) => api.put(`/classes/Post/${setup.post}`, { likes: relation('RemoveRelation', setup.bob) }),
    remove: ({ setup }) => api.delete(`/classes/Post/${setup.post}`),
  }),
});
