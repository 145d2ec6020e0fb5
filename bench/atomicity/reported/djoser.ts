// djoser 0.5.4 (before the fix) or 0.6.0 (after it). APP is a virtual environment of Python 3.8 that has it, with
// django==1.11.29, djangorestframework==3.6.4, psycopg2-binary==2.8.6 and gunicorn.
import { command, defineTest, http, postgres, workloads } from 'capcheck';

const bin = `${process.env['APP']}/bin`;
const env = { DJANGO_SETTINGS_MODULE: 'djoser_site', PGHOST: 'db', PGPORT: '5432' };
const serve = [`${bin}/gunicorn`, '--bind=0.0.0.0:8000', '--threads=4', 'django.core.wsgi:get_wsgi_application()'];
const migrate = [[`${bin}/python`, '-m', 'django', 'migrate']];

export default defineTest({
  nodes: { db: postgres(), api: command(serve, { env, migrate }) },
  workload: workloads.atomic({
    register: () => http.post('http://api:8000/register/', { username: 'ada', password: 'secret' }),
  }),
});
