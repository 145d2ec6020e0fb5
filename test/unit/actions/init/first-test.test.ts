import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { adviseOn } from '../../../../src/actions/init/advice.ts';
import { init, nodeProject, virtualEnvironment } from '../../../helpers/init.ts';

const CONTAINERS = {
  ...virtualEnvironment('alembic', 'celery', 'uvicorn'),
  'package.json': '{}',
  '.env.example': '# REGION=old\nREGION=north\n',
  'compose.yaml': `
x-code: &code
  build: { context: ./backend, target: service }
  env_file: .env
  environment:
    - STORE=postgresql+asyncpg://shop:\${PASSWORD}@pg/shop?ssl=true
    - LABEL=\${REGION}-\${ZONE:-a}-$$1
    - EVENTS=amqp://events.example.com
services:
  tables: { <<: *code, command: alembic upgrade head }
  jobs: { <<: *code, command: [celery, -A, shop, worker] }
  shop:
    <<: *code
    depends_on: { tables: { condition: service_completed_successfully } }
  pg: { image: 'postgres:17' }
  cache: { image: valkey/valkey }
  search: { image: opensearch }`,
  'backend/Dockerfile': `
FROM python AS base
ARG ROOT=/srv/shop
WORKDIR $ROOT
ENV RULES=$ROOT/rules.json UPLOADS=/var/uploads PATH=/opt/bin:$PATH
COPY . .
COPY deploy/boot /start
FROM base AS service
HEALTHCHECK CMD curl -f http://localhost:7000/alive
CMD ["/start"]
FROM base
CMD ["pytest"]`,
  'backend/deploy/boot':
    '#!/bin/sh\nchown -R shop /srv\ncron\npython /srv/shop/seed.py\nexec gosu shop uvicorn shop:app --port ${P:-7000}',
  'backend/requirements.txt': '',
  'backend/rules.json': '',
  'backend/seed.py': '',
  'backend/shop.py': '',
};

test('follows a compose file through the Dockerfile and its script', () => {
  const result = init(CONTAINERS);
  expect(result).toMatchObject({
    test: { cwd: 'backend', workers: [{ name: 'jobs', value: ['../.venv/bin/celery', '-A', 'shop', 'worker'] }] },
    server: '../.venv/bin/uvicorn shop:app --port 7000',
    migrate: ['../.venv/bin/alembic upgrade head', '../.venv/bin/python seed.py'],
    stores: { pg: 'postgres', cache: 'redis' },
    health: '7000/alive',
    env: {
      STORE: expect.stringMatching(/^postgresql\+asyncpg:.*@pg:5432\/\w+$/),
      LABEL: 'north-a-$1',
      EVENTS: 'amqp://unused.invalid',
      RULES: 'rules.json',
      UPLOADS: '$CAPCHECK_DATA',
    },
  });
  expect(result.blanks).toEqual([expect.stringContaining('address of "cache"')]);
  expect(result.env).not.toHaveProperty('PATH');
  expect(result.notes).toMatch(/boot: cron[^]*compose.yaml: search/);
  expect(result.text).toMatch(/From backend\/Dockerfile.\nconst healthPath/);
});

test('copies no private value, not even through another variable', () => {
  const names = ['API_KEY', 'DB_HOST', 'PASSWORD', 'ZONE', 'OTHER', 'SMTP_USER'];
  const lines = [
    ...names.map((name) => `${name}=hush`),
    'A=mysql://hush:hush@hush/hush?k=hush',
    'B=${OTHER}',
    'CARD_PIN=7391',
  ];
  expect(init({ ...CONTAINERS, '.env': lines.join('\n') }).text).not.toMatch(/hush|7391/);
});

test.each([
  [
    'DATABASE_URL=postgres://me:p@ss@far.example.com:6543/x?sslmode=require&host=far',
    /@db:5432\/app\?sslmode=disable$/,
  ],
  ['SOURCE="host=far.example.com dbname=x"', /^host=db port=5432 /],
  ['SOURCE=me@tcp(far.example.com)/x?parseTime=true', /@tcp\(mysql:3306\)\/test\?parseTime=true$/],
  ['SOURCE=mongodb+srv://me:pw@far.example.com/x?authSource=admin', /^mongodb:\/\/mongo:27017\/app$/],
  ['SOURCE=rediss://:pw@far.example.com/2', /^redis:\/\/redis:6379\/2$/],
  ['POSTGRES_URL=far.example.com:5433', /^db:5432$/],
  ['PGHOST=far.example.com', /^db$/],
  ['MYSQL_HOST=far.example.com', /\.invalid$/],
  ['ELASTIC_URL=https://far.example.com', /\.invalid$/],
  ['DATABASE_URL=sqlite:///mine.db', /^sqlite:\/\/\/\$CAPCHECK_DATA\/mine.db$/],
])('redirects %s', (line, expected) => {
  expect(init({ ...nodeProject(['pg']), '.env.example': line }).env[line.split('=')[0]!]).toMatch(expected);
});

test('quotes the values of the repository', () => {
  const value = 'a\'b"c\\"\n`{x}`\\';
  const compose = JSON.stringify({ services: { web: { build: '.', environment: { TEXT: value } } } });
  const { text } = init({ ...nodeProject([]), 'compose.yml': compose });
  expect(runInNewContext(/TEXT: (.*),/.exec(text)![1]!)).toBe(value);
});

test('names an invalid file, and still writes a test', () => {
  expect(init({ ...nodeProject([]), 'compose.yml': 'a: 1\nb: [' }).notes).toMatch(/compose.yml: .* line 2/);
  for (const file of ['package.json', 'app.json']) expect(init({ [file]: '{' }).notes).toContain(file);
});

test('advises a live run where commands cannot be simulated', () => {
  const advise = (files: Record<string, string>, obstacle?: string): string =>
    adviseOn(init(files).test, 'capcheck.ts', { name: 'linux', whyNoHosts: () => obstacle }).join('\n');
  expect(advise(CONTAINERS)).toContain('capcheck run');
  expect(advise(CONTAINERS, 'this is ARM')).toMatch(/capcheck live[^]*this is ARM/);
  expect(advise(nodeProject([]), 'this is ARM')).toContain('capcheck run');
});

test('recommends no command that would fail', () => {
  const advise = (files: Record<string, string>, name: NodeJS.Platform): string =>
    adviseOn(init(files).test, 'capcheck.ts', { name, whyNoHosts: () => undefined }).join('\n');
  expect(advise(CONTAINERS, 'win32')).not.toContain('npx');
  expect(advise(nodeProject(['mongoose']), 'darwin')).not.toContain('npx');
  expect(advise({}, 'linux')).toMatch(/Fill in the blanks[^]*When all that is done/);
  expect(advise(nodeProject([], { start: 'node dist/main.js' }), 'linux')).not.toMatch(/build/i);
});
