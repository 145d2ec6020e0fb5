// Healthchecks 29b5ec25 (Python, Django). APP is its source folder, with a virtual environment `.venv` that has its
// requirements and gunicorn. The database of its dump has one project, whose API key is 32 times the letter k.
import { command, defineTest, defineWorkload, invariant, postgres } from 'capcheck';
import { request } from './request.ts';

type Check = { readonly uuid: string; readonly n_pings: number };

const app = `${process.env['APP']}`;
const env = { DB: 'postgres', DB_HOST: 'db', ALLOWED_HOSTS: '*', DEBUG: 'False', SECRET_KEY: 'test' };
const serve = [`${app}/.venv/bin/gunicorn`, '--chdir', app, '--bind', '0.0.0.0:8000', '--threads', 4, 'hc.wsgi'];
const key = { 'x-api-key': 'k'.repeat(32) };
const checks = 'http://web:8000/api/v3/checks/';

export default defineTest({
  nodes: { db: postgres({ schema: `${app}.sql` }), web: command(serve, { env }) },
  workload: defineWorkload({
    upsert: ({ id }) => ({ name: `job-${id >> 3}`, unique: ['name'] }),
    ping: ({ earlier }) => ({ uuid: (earlier('upsert') as Check).uuid }),
    list: { access: 'read', final: true, weight: 0 },
  }),
  client: () => ({
    upsert: (check) => request<Check>('POST', checks, check, key),
    ping: ({ uuid }) => request('GET', `http://web:8000/ping/${uuid}`),
    list: async () => (await request<{ checks: Check[] }>('GET', checks, undefined, key)).checks,
  }),
  guarantees: [
    invariant('no ping is lost', ({ ok, final }) =>
      (final('list') as unknown as Check[]).every(
        ({ uuid, n_pings }) => n_pings >= ok('ping').filter(({ input }) => input.uuid === uuid).length,
      ),
    ),
  ],
});
