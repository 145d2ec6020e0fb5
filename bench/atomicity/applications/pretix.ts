// pretix 2026.10.1, with a Celery worker that sends mails and notifications. APP is a folder whose `.venv` has pretix and
// gunicorn. DUMP may name an SQL dump of a migrated database, to leave the migrations out of a measurement.
import { existsSync, readFileSync } from 'node:fs';
import { command, defineTest, http, postgres, redis, workloads } from 'capcheck';

const { APP, DUMP } = process.env;
const TOKEN = 'a'.repeat(64);
const SETTINGS = `import os, pathlib
from celery.signals import worker_ready
from pretix.settings import *
EMAIL_BACKEND = 'django.core.mail.backends.dummy.EmailBackend'
worker_ready.connect(lambda **_: pathlib.Path('started').write_text(str(os.getpid())), weak=False)`;
const SEED = `import django; django.setup()
from pretix.base.models import Organizer
team = Organizer.objects.create(name='Club', slug='club').teams.create(all_events=True, all_event_permissions=True, all_organizer_permissions=True)
team.tokens.create(name='test', token='${TOKEN}')`;

const program = (name: string): string => `${APP}/.venv/bin/${name}`;
const options = {
  cwd: 'data',
  files: { 'test_settings.py': SETTINGS },
  env: {
    PYTHONPATH: '.',
    DJANGO_SETTINGS_MODULE: 'test_settings',
    PRETIX_DJANGO_SECRET: 'only for this test',
    PRETIX_PRETIX_URL: 'http://web',
    PRETIX_DATABASE_BACKEND: 'postgresql',
    PRETIX_DATABASE_NAME: 'postgres',
    PRETIX_DATABASE_USER: 'postgres',
    PRETIX_DATABASE_HOST: 'db',
    PRETIX_DATABASE_PORT: '5432',
    PRETIX_CELERY_BROKER: 'redis://queue:6379/0',
    PRETIX_CELERY_BACKEND: 'redis://queue:6379/0',
  },
};
const api = http.client({
  baseUrl: 'http://web:8000/api/v1/organizers/club',
  headers: { authorization: `Token ${TOKEN}` },
});
const create = async (path: string, body: object) => (await api.post<{ id: number }>(path, body)).id;
const markOrder = async (state: string) =>
  (await api.post<{ status: string }>(`/events/ball/orders/ABC39/mark_${state}/`, { send_email: true })).status;

export default defineTest({
  nodes: {
    db: postgres(DUMP === undefined ? {} : { schema: DUMP }),
    queue: redis(),
    web: command([program('gunicorn'), '--bind', '0.0.0.0:8000', '--threads', '4', 'pretix.wsgi'], {
      ...options,
      migrate: [
        ...(DUMP === undefined ? [[program('python'), '-m', 'pretix', 'migrate']] : []),
        [program('python'), '-c', SEED],
      ],
    }),
    // Only version 1.0.0, with which this test is compared, needs `ready`.
    worker: command([program('celery'), '-A', 'pretix.celery_app', 'worker', '--concurrency', '2'], {
      ...options,
      ready: ({ host }) => existsSync(`/proc/${readFileSync(`${host.data}/started`, 'utf8')}`),
    }),
  },
  async setup() {
    await create('/events/', { name: 'Ball', slug: 'ball', currency: 'EUR', date_from: '2040-01-01T20:00:00Z' });
    const item = await create('/events/ball/items/', { name: 'Ticket', default_price: '20.00' });
    await create('/events/ball/quotas/', { name: 'Hall', size: 10, items: [item] });
    await create('/events/ball/orders/', {
      code: 'ABC39',
      email: 'ada@example.com',
      locale: 'en',
      positions: [{ item }],
    });
    return create('/giftcards/', { secret: 'PRESENT', currency: 'EUR', value: '15.00' });
  },
  workload: workloads.atomic({
    pay: () => markOrder('paid'),
    cancel: () => markOrder('canceled'),
    spend: ({ setup }) => api.post(`/giftcards/${setup}/transact/`, { value: '-10.00' }),
  }),
});
