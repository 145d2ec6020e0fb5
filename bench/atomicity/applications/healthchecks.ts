// Healthchecks 29b5ec25 (Python, Django). APP is its source folder, with a virtual environment `.venv` that has its
// requirements and gunicorn. The variant with-worker adds the process that sends alerts.
import { command, defineTest, http, postgres, workloads } from 'capcheck';

const key = 'k'.repeat(32);
const env = {
  APP: `${process.env['APP']}`,
  DB: 'postgres',
  DB_HOST: 'db',
  DB_PORT: '5432',
  ALLOWED_HOSTS: '*',
  DEBUG: 'False',
  SECRET_KEY: 'test',
};
const fixtures = `
from django.core.management import call_command
call_command("migrate", verbosity=0)
owner = User.objects.create(username="ada", email="ada@example.org")
Profile.objects.for_user(owner)
project = Project.objects.create(owner=owner, api_key="${key}")
Channel.objects.create(project=project, kind="email", value=owner.email)`;
const shell = (script: string) => ['sh', '-c', `cd "$APP" && . .venv/bin/activate && ${script}`];
const serve = 'exec gunicorn --bind 0.0.0.0:8000 --workers 2 --threads 4 hc.wsgi';

const api = http.client({ baseUrl: 'http://api:8000', headers: { 'x-api-key': key } });
const checks = '/api/v3/checks';

const test = defineTest({
  nodes: {
    db: postgres(),
    api: command(shell(serve), { env, migrate: [shell(`python manage.py shell -c '${fixtures}'`)] }),
  },
  async setup() {
    const { uuid } = await api.post<{ uuid: string }>(`${checks}/`, { name: 'backup' });
    await api.get(`/ping/${uuid}`);
    return { uuid };
  },
  workload: workloads.atomic({
    upsert: () => api.post(`${checks}/`, { name: 'report', unique: ['name'] }),
    update: ({ setup, caller }) => api.post(`${checks}/${setup.uuid}`, caller ? { timeout: 600 } : { desc: 'text' }),
    assign: ({ setup }) => api.post(`${checks}/${setup.uuid}`, { channels: '*' }),
    ping: ({ setup }) => api.get(`/ping/${setup.uuid}`),
    fail: ({ setup }) => api.get(`/ping/${setup.uuid}/fail`),
    start: ({ setup }) => api.get(`/ping/${setup.uuid}/start`),
    pause: ({ setup }) => api.post(`${checks}/${setup.uuid}/pause`, {}),
    remove: ({ setup }) => api.delete(`${checks}/${setup.uuid}`),
  }),
});
export default test;

const worker = command(shell('exec python manage.py sendalerts --skip-checks'), { env, ready: () => true });
export const withWorker = defineTest({ ...test.definition, nodes: { ...test.definition.nodes, worker } });
