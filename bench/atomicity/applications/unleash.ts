// Unleash 7.5.1 (Node, Express, Knex). APP is a folder in which the npm package unleash-server is installed.
import { defineTest, http, node, postgres, workloads } from 'capcheck';

const token = '*:*.test-token';
const env = {
  DATABASE_URL: 'postgres://postgres@db/unleash',
  DATABASE_SSL: 'false',
  CHECK_VERSION: 'false',
  SEND_TELEMETRY: 'false',
  INIT_ADMIN_API_TOKENS: token,
};

const api = http.client({ baseUrl: 'http://api:4242/api/admin', headers: { authorization: token } });
const flags = '/projects/default/features';
const development = `${flags}/one/environments/development`;
const addStrategy = (rollout: number, segments: readonly number[]) =>
  api.post<{ id: string }>(`${development}/strategies`, {
    name: 'flexibleRollout',
    parameters: { rollout: `${rollout}`, stickiness: 'default', groupId: 'one' },
    segments,
  });

export default defineTest({
  nodes: { db: postgres(), api: node(`${process.env['APP']}/node_modules/unleash-server/dist/server.js`, { env }) },
  async setup() {
    for (const name of ['one', 'two']) await api.post(flags, { name });
    await api.post('/context', { name: 'region', legalValues: [{ value: 'eu' }] });
    const segment = await api.post<{ id: number }>('/segments', { name: 'beta', constraints: [] });
    return { segment: segment.id, strategy: (await addStrategy(10, [])).id };
  },
  workload: workloads.atomic({
    create: () => api.post(flags, { name: 'three' }),
    patch: ({ caller }) =>
      api.patch(`${flags}/one`, [
        {
          op: 'replace',
          ...(caller ? { path: '/type', value: 'experiment' } : { path: '/description', value: 'text' }),
        },
      ]),
    enable: () => api.post(`${development}/on`, {}),
    addStrategy: ({ setup, caller }) => addStrategy(20 + caller, [setup.segment]),
    removeStrategy: ({ setup }) => api.delete(`${development}/strategies/${setup.strategy}`),
    removeSegment: ({ setup }) => api.delete(`/segments/${setup.segment}`),
    tag: () => api.post('/features/one/tags', { type: 'simple', value: 'team' }),
    depend: ({ caller }) =>
      api.post(`${flags}/${caller ? 'two' : 'one'}/dependencies`, { feature: caller ? 'one' : 'two' }),
    legalValue: ({ caller }) => api.post('/context/region/legal-values', { value: `v${caller}` }),
    archive: () => api.delete(`${flags}/one`),
  }),
});
