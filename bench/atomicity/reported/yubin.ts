// django-yubin 2.0.2 (before the fix) or 2.0.3 (after it). APP is a virtual environment of Python 3.11 that has it,
// with django==4.2.30, celery[redis]==5.2.7, packaging, psycopg2-binary and gunicorn.
import { command, defineTest, http, postgres, redis, workloads } from 'capcheck';

const bin = `${process.env['APP']}/bin`;
const env = {
  DJANGO_SETTINGS_MODULE: 'yubin_site',
  PGHOST: 'db',
  PGPORT: '5432',
  CELERY_BROKER_URL: 'redis://queue:6379',
};
const serve = [`${bin}/gunicorn`, '--bind=0.0.0.0:8000', '--threads=4', 'django.core.wsgi:get_wsgi_application()'];
const migrate = [[`${bin}/python`, '-m', 'django', 'migrate']];

export default defineTest({
  nodes: {
    db: postgres(),
    queue: redis({ engine: 'server' }),
    api: command(serve, { env, migrate }),
    worker: command([`${bin}/celery`, '--app=yubin_site', 'worker', '--concurrency=2'], { env, ready: () => true }),
  },
  setup: () => http.get('http://api:8000/ready'),
  workload: workloads.atomic({ invite: ({ caller }) => http.post(`http://api:8000/invite/guest${caller}`) }),
});
