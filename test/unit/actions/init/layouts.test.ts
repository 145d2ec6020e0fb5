// Small projects with the layouts that public applications and templates commonly have.
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { loadCatalog } from '../../../../src/runners/catalog.ts';
import { init, nodeProject, virtualEnvironment } from '../../../helpers/init.ts';
import { writeProject } from '../../../helpers/project.ts';

const about = (...texts: readonly string[]): unknown => texts.map((text): unknown => expect.stringContaining(text));

const IMAGES = `services:
  adminer: { image: adminer, depends_on: [db], ports: ['8081:8080'] }
  reader:
    image: ghcr.io/acme/reader:2
    ports: ['80:7070']
    environment: ['DATABASE_URL=postgres://me:pw@db/reader', 'REGION=\${REGION:?}']
  db: { image: 'postgres:17' }`;

test('a compose file with only images gives the stores, variables and port', () => {
  expect(init({ 'compose.yml': IMAGES })).toMatchObject({
    stores: { db: 'postgres' },
    env: { DATABASE_URL: expect.stringContaining('@db:5432') },
    health: '7070/',
    blanks: about('REGION', 'command that starts'),
  });
});

test('a test with a blank refuses to load', async () => {
  const folder = writeProject({ 'capcheck.ts': init({}).text });
  await expect(loadCatalog([join(folder, 'capcheck.ts')])).rejects.toThrow('fill in the blank for the port');
});

test('Django in src, with stores whose addresses are only in the code', () => {
  const files = {
    ...virtualEnvironment('gunicorn'),
    'pyproject.toml': 'dependencies = ["celery==5", "django"]',
    'assets/package.json': '{}',
    'src/manage.py': '',
    'src/config/settings.py': 'HOST = os.environ["POSTGRES_HOST"]',
    Dockerfile: 'FROM python\nWORKDIR /app\nCOPY . .\nWORKDIR /app/src\nEXPOSE 8000\nCMD ["gunicorn", "config.wsgi"]',
    'compose.yaml': `services:
      postgres: { image: postgres }
      worker: { build: ., command: celery -A config worker }
      web: { build: . }`,
  };
  expect(init(files)).toMatchObject({
    test: { cwd: 'src', workers: [{ value: ['celery', '-A', 'config', 'worker'] }] },
    server: '../.venv/bin/gunicorn config.wsgi',
    migrate: ['../.venv/bin/python manage.py migrate'],
    blanks: about('address of "postgres"'),
  });
});

test('Django without containers gets its usual commands, as guesses', () => {
  const { server, text } = init(
    { ...virtualEnvironment(), 'manage.py': '', 'requirements.txt': 'Django' },
    { port: 81 },
  );
  expect(server).toContain('manage.py runserver 0.0.0.0:81');
  expect(text).toMatch(/Guess: .*manage.py.\n +api: /);
});

test('Flask with a Procfile', () => {
  const files = {
    'requirements.txt': 'Flask==3\ngunicorn\npsycopg2',
    Procfile: 'release: flask db upgrade\nweb: gunicorn -b :$PORT "shop:create_app()"',
  };
  expect(init(files, { port: 81 })).toMatchObject({
    server: 'gunicorn -b :81 shop:create_app()',
    migrate: ['flask db upgrade'],
    stores: { db: 'postgres' },
    blanks: about('DATABASE_URL'),
  });
});

test('Rails, whose package.json is for its front end', () => {
  const files = { ...nodeProject([], { start: 'node server.js' }), 'bin/rails': '', Gemfile: 'gem "pg"\ngem "puma"' };
  expect(init(files)).toMatchObject({
    server: expect.stringContaining('bin/rails server'),
    migrate: ['ruby bin/rails db:prepare'],
  });
  expect(init({ ...files, Procfile: 'web: bundle exec puma' }).server).toBe('bundle exec puma');
});

test.each([
  ['go.mod', '["/app/main"]', 'runs "main"'],
  ['pom.xml', '["java", "-jar", "/app.jar"]', 'runs "java -jar'],
])('a program that the image compiles from %s is a blank', (manifest, command, hint) => {
  const { blanks, text, health } = init({
    [manifest]: 'postgresql',
    Dockerfile: `FROM alpine\nEXPOSE 8080\nCMD ${command}`,
    '.env.example': 'DB_SOURCE=postgres://localhost/bank',
    'db/migration/1.up.sql': 'create table t ();',
    'main.go': 'http.HandleFunc("/health", h); http.ListenAndServe(":9999", nil)',
  });
  expect({ blanks, health }).toEqual({ blanks: about(hint), health: '8080/' });
  expect(text).toContain('postgres(),');
});

describe('Node', () => {
  test('prefers the compose file with a database server, and follows the scripts', () => {
    const files = {
      ...nodeProject(['knex', 'pg', 'better-sqlite3'], {
        migrate: 'knex migrate:latest',
        start: 'cross-env A=1 node server.js --fast',
      }),
      Dockerfile: 'FROM node\nEXPOSE 4000\nCMD npm run migrate && npm start',
      'docker-compose.yml': 'services: { server: { build: . } }',
      'docker-compose.postgres.yml':
        'services: { server: { build: ., environment: { DB_HOST: pg } }, pg: { image: postgres } }',
    };
    expect(init(files)).toMatchObject({
      test: { module: { main: 'server.js', args: ['--fast'] } },
      migrate: ['./node_modules/.bin/knex migrate:latest'],
      env: { A: '1', DB_HOST: 'pg', PORT: '4000' },
      blanks: [],
    });
  });

  test('starts NestJS from its source, and replaces a known add-on', () => {
    const { text } = init({ ...nodeProject(['@nestjs/cli', 'bcrypt'], { start: 'nest start' }), 'src/main.ts': '' });
    expect(text).toMatch(/node\('\.\/src\/main\.ts', [^]*replace: \{ bcrypt: 'bcryptjs' \}/);
  });

  test.each([
    ['next start', '.next'],
    ['node dist/main', 'dist/main.js'],
  ])('asks for the build that %s needs', (start, output) => {
    expect(init(nodeProject(['next'], { start, build: 'make' })).test.prerequisites).toEqual(
      about('dependencies', output),
    );
  });

  test('gives Prisma its migrations as SQL, and the real Node unless it has an adapter', () => {
    const files = {
      '.env.example': 'DATABASE_URL=postgres://localhost/a',
      'prisma/migrations/1/migration.sql': 'CREATE TABLE t ();',
    };
    expect(init({ ...nodeProject(['@prisma/client'], { migrate: 'prisma migrate deploy' }), ...files }).text).toMatch(
      /schema: '.\/prisma\/migrations'[^]*command\(\['node'/,
    );
    expect(init({ ...nodeProject(['@prisma/client', '@prisma/adapter-pg']), ...files }).text).toContain(
      `node('./server.js'`,
    );
  });

  test('keeps the flags of Node', () => {
    const { text } = init({ ...nodeProject([], { start: 'node -r ./trace.js server.js' }), 'trace.js': '' });
    expect(text).toContain(`command(['node', '-r', './trace.js', 'server.js']`);
  });

  test('takes the main file that the user names', () => {
    const { text } = init({ 'api/package.json': '{}', 'api/src/app.ts': '' }, { entry: 'api/src/app.ts' });
    expect(text).toMatch(/node\('.\/api\/src\/app.ts', \{\s+cwd: '.\/api'/);
  });
});
