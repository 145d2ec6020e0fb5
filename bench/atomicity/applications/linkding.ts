// linkding 1.46.2. APP is its source folder, with an empty folder `data`, and a `.venv` that also has psycopg and gunicorn.
import { command, defineTest, http, postgres, workloads } from 'capcheck';

const TOKEN = 'a'.repeat(40);
const env = {
  APP: process.env['APP']!,
  DJANGO_SETTINGS_MODULE: 'bookmarks.settings.prod',
  LD_DISABLE_BACKGROUND_TASKS: '1',
  LD_DB_ENGINE: 'postgres',
  LD_DB_HOST: 'db',
  LD_DB_PORT: '5432',
  SEED: `ApiToken.objects.get_or_create(key='${TOKEN}', user=User.objects.get_or_create(username='ada')[0])`,
};
const start = `cd "$APP" && .venv/bin/python manage.py migrate && .venv/bin/python manage.py shell -c "$SEED" &&
  exec .venv/bin/gunicorn --bind 0.0.0.0:8000 --threads 4 bookmarks.wsgi`;
const api = http.client({ baseUrl: 'http://web:8000/api', headers: { authorization: `Token ${TOKEN}` } });
const create = (path: string, body: object) => api.post<{ id: number }>(`${path}?disable_scraping`, body);

export default defineTest({
  nodes: { db: postgres(), web: command(['sh', '-c', start], { env }) },
  setup: async () => ({
    bookmark: (await create('/bookmarks/', { url: 'https://example.com/old', title: 'Old', tag_names: ['old'] })).id,
    bundle: (await create('/bundles/', { name: 'Old' })).id,
  }),
  workload: workloads.atomic({
    create: ({ caller }) =>
      create('/bookmarks/', { url: 'https://example.com/new', title: `By ${caller}`, tag_names: ['new'] }),
    rename: ({ setup, caller }) => api.patch(`/bookmarks/${setup.bookmark}/`, { title: `Title ${caller}` }),
    tag: ({ setup, caller }) => api.patch(`/bookmarks/${setup.bookmark}/`, { tag_names: [`tag${caller}`] }),
    archive: ({ setup }) => api.post(`/bookmarks/${setup.bookmark}/archive/`),
    remove: ({ setup }) => api.delete(`/bookmarks/${setup.bookmark}/`),
    createTag: () => api.post('/tags/', { name: 'new' }),
    createBundle: ({ caller }) => api.post('/bundles/', { name: `Bundle ${caller}` }),
    removeBundle: ({ setup }) => api.delete(`/bundles/${setup.bundle}/`),
    list: () => api.get('/bookmarks/'),
  }),
});
