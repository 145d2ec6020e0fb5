import { describe, expect, test } from 'vitest';
import { init, nodeProject, virtualEnvironment } from '../../../helpers/init.ts';

test('Django: overrides the settings that are fixed in the code', () => {
  const files = {
    ...virtualEnvironment('django', 'psycopg'),
    'manage.py': 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")',
    'shop/settings.py': 'DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "HOST": "far"}}',
  };
  for (const entry of [undefined, 'manage.py'])
    expect(init(files, { entry })).toMatchObject({
      server: expect.stringContaining('manage.py runserver 0.0.0.0:8000'),
      migrate: ['./.venv/bin/python manage.py migrate'],
      env: { DB_HOST: 'db' },
      text: expect.stringMatching(/from shop.settings import[^]*ALLOWED_HOSTS[^]*HOST=os.environ\["DB_HOST"\]/),
    });
});

test('Flask: takes the release step of a Procfile, and names the installed driver', () => {
  const files = {
    ...virtualEnvironment('gunicorn', 'SQLAlchemy', 'psycopg'),
    Procfile: 'release: flask db upgrade\nweb: gunicorn -b :$PORT "shop:create_app()"',
    'shop.py': 'import flask\nurl = os.environ["DATABASE_URL"]',
  };
  expect(init(files, { port: 81 })).toMatchObject({
    server: expect.stringMatching(/gunicorn --bind 0.0.0.0:81 .* shop:create_app\(\)$/),
    migrate: ['./.venv/bin/flask db upgrade'],
    env: { FLASK_APP: 'shop:create_app()', DATABASE_URL: expect.stringMatching(/^postgresql\+psycopg:/) },
  });
});

test('Rails: gives each database a node', () => {
  const files = {
    ...{ 'config.ru': '', 'bin/rails': '', 'db/schema.rb': '', Gemfile: 'gem "pg"\ngem "puma"' },
    'config/routes.rb': 'get "alive" => "rails/health#show"',
    'config/database.yml':
      'production:\n  primary: &a\n    adapter: postgresql\n    pool: <%= a ? 1 : 2 %>\n  queue:\n    <<: *a',
  };
  expect(init(files)).toMatchObject({
    migrate: ['ruby bin/rails db:schema:load'],
    stores: { db: 'postgres', 'queue-db': 'postgres' },
    env: { QUEUE_DATABASE_URL: expect.stringContaining('@queue-db:') },
    health: '3000/alive',
  });
});

test('Spring: prefers the profile with a database server, and predicts the jar', () => {
  const files = {
    'pom.xml': `<parent><artifactId>boot</artifactId><version>3</version></parent><artifactId>shop</artifactId><version>1</version>
      <dependencies>postgresql actuator</dependencies>`,
    'src/main/java/Shop.java': '@SpringBootApplication',
    'src/main/resources/application.properties':
      'spring.profiles.active=memory,rest\nserver.port=${P:81}\nserver.servlet.context-path=/shop',
    'src/main/resources/application-memory.properties': 'spring.datasource.url=jdbc:h2:mem:shop',
    'src/main/resources/application-real.yml': 'spring:\n  datasource:\n    url: jdbc:postgresql://far/shop',
  };
  expect(init(files)).toMatchObject({
    server: expect.stringMatching(/^java .* -jar target\/shop-1.jar$/),
    env: { SPRING_PROFILES_ACTIVE: 'real,rest', SPRING_DATASOURCE_URL: 'jdbc:postgresql://db:5432/app' },
    health: '81/shop/actuator/health',
    test: { prerequisites: ['mvn -DskipTests package'] },
  });
});

test('Go: builds the server, and derives the variables of Viper', () => {
  const files = {
    'go.mod': 'module example.com/shop/v2',
    'cmd/admin/main.go': 'package main\nfunc main() {}',
    'cmd/api/main.go': 'import "github.com/lib/pq"\nfunc main() { viper.SetEnvPrefix("shop"); viper.AutomaticEnv() }',
    'config.yaml': 'server: { port: 81 }\ndatabase: { host: far }',
    'migrations/1.up.sql': 'create table t ();',
  };
  expect(init(files)).toMatchObject({
    server: './bin/shop',
    env: { SHOP_DATABASE_HOST: 'db' },
    health: '81/',
    text: expect.stringContaining(`postgres({ schema: './migrations' })`),
    test: { prerequisites: ['go build -o ./bin/shop ./cmd/api'] },
  });
});

describe('Node', () => {
  test('starts NestJS from its source, and replaces a known add-on', () => {
    const files = { 'nest-cli.json': '{ "sourceRoot": "api" }', 'api/main.ts': '', 'dist/main.js': '' };
    const { text } = init({ ...nodeProject(['@nestjs/core', 'bcrypt'], { start: 'node dist/main' }), ...files });
    expect(text).toMatch(/node\('\.\/api\/main\.ts', [^]*replace: \{ bcrypt: 'bcryptjs' \}/);
  });

  test('asks for the build of Next.js', () => {
    expect(init(nodeProject(['next'], { start: 'next start' }))).toMatchObject({
      server: 'node_modules/next/dist/bin/next start',
      test: { prerequisites: ['npm install', 'npx next build'] },
    });
  });

  test('finds the programs of dependencies', () => {
    const files = {
      ...nodeProject(['cms', 'knex'], {
        prestart: 'knex migrate:latest',
        start: 'cross-env A=1 cms-server ./cms.json',
      }),
      'node_modules/cms/package.json': '{ "bin": { "cms-server": "main.js" } }',
      'node_modules/knex/package.json': '{ "bin": "cli.js" }',
    };
    expect(init(files)).toMatchObject({
      server: 'node_modules/cms/main.js ./cms.json',
      migrate: ['node node_modules/knex/cli.js migrate:latest'],
      env: { A: '1' },
    });
  });

  test('gives Prisma its migrations as SQL, and the real Node unless it has an adapter', () => {
    const files = {
      'prisma/schema.prisma': 'datasource db {\n provider = "postgresql"\n}',
      'prisma/migrations/1/migration.sql': 'CREATE TABLE t ();',
    };
    expect(init({ ...nodeProject(['@prisma/client']), ...files }).text).toMatch(
      /schema: '.\/prisma\/migrations'[^]*command\(\['node'/,
    );
    expect(init({ ...nodeProject(['@prisma/adapter-pg']), ...files }).text).toContain(`node('./server.js'`);
  });

  test('keeps a preloaded module, and names a store that the test lacks', () => {
    const { server, notes } = init(nodeProject(['amqplib'], { start: 'node -r ./trace.js server.js' }));
    expect(server).toBe('node --require ./trace.js server.js');
    expect(notes).toMatch(/RabbitMQ.*command\(\)/);
  });

  test('needs no package.json', () => {
    const code = `import pg from 'pg'; import Stripe from 'stripe'; new Stripe(process.env.STRIPE_KEY); app.listen(81);`;
    const { text } = init({ 'server.js': code, 'schema.sql': 'create table t ();' });
    expect(text).toMatch(/STRIPE_KEY: 'sk_test[^]*api:81[^]*schema: '.\/schema.sql'[^]*paymentProvider\(\)/);
  });
});
