import { expect, test } from 'vitest';
import { composeFirstTest } from '../../../../src/cli/init/first-test.ts';
import { writeProject } from '../../../helpers/project.ts';

function init(packages: readonly string[], files: Readonly<Record<string, string>>, start?: string) {
  const dependencies = Object.fromEntries(packages.map((name) => [name, '*']));
  const folder = writeProject({ 'package.json': JSON.stringify({ dependencies, scripts: { start } }), ...files });
  return composeFirstTest(folder, { entry: undefined, port: 3000, path: '/' });
}

const prisma = (provider: string) => ({
  'server.js': '',
  'prisma/schema.prisma': `generator client {\n provider = "prisma-client"\n}\ndatasource db {\n provider = "${provider}"\n}`,
  'prisma/migrations/1/migration.sql': '',
});

test('starts NestJS from its source, and replaces a known add-on', () => {
  const files = { 'nest-cli.json': '{ "sourceRoot": "api" }', 'api/main.ts': '', 'dist/main.js': '' };
  const { text, notes } = init(['@nestjs/core', 'bcrypt', 'argon2'], files, 'node dist/main.js');
  expect(text).toMatch(/node\('\.\/api\/main\.ts', [^]*replace: \{ 'bcrypt': 'bcryptjs' \}/);
  expect(notes).toEqual([expect.stringContaining('loads bcryptjs'), expect.stringMatching(/^argon2 .* replace/)]);
});

test('starts the build of Next.js, or asks for one', () => {
  const files = { 'node_modules/next/dist/bin/next': '' };
  expect(() => init(['next'], files, 'next start')).toThrow('npx next build');
  expect(init(['next'], { ...files, '.next/BUILD_ID': '' }, 'next start').text).toMatch(
    /bin\/next', [^]*args: \['start'\]/,
  );
});

test("gives Prisma a database with its migrations, and points to the adapter if it's missing", () => {
  const { text, notes } = init(['@prisma/client'], prisma('postgresql'));
  expect(text).toContain(`db: postgres({ schema: './prisma/migrations' })`);
  expect(notes).toEqual([expect.stringContaining('@prisma/adapter-pg')]);
  expect(init(['@prisma/client', '@prisma/adapter-pg'], prisma('postgresql')).notes).toEqual([]);
});

test('says how to add the stores that the test lacks', () => {
  const { text, notes } = init(['@prisma/client', 'amqplib'], prisma('sqlite'));
  expect(text).not.toContain('postgres');
  expect(notes).toEqual([
    expect.stringMatching(/SQLite.*command\(\['node'/),
    expect.stringMatching(/RabbitMQ.*command\(\)/),
  ]);
});

test('adds MariaDB and MongoDB, and gives general variables only to the first', () => {
  const template = 'DB_HOST=localhost\nDB_NAME=shop\nDB_USERNAME=me\n';
  const { text, notes } = init(['mongoose', 'mysql2'], { 'server.js': '', '.env.example': template });
  const variables = ["DB_HOST: 'mysql'", "DB_NAME: 'test'", "DB_USERNAME: 'me'", "MONGODB_URI: 'mongodb://mongo/app'"];
  for (const part of ['mysql: mariadb()', 'mongo: mongodb({ count: 1 })', ...variables]) expect(text).toContain(part);
  expect(notes).toEqual([]);
});

test('notes a preloaded module, unless the platform does its work', () => {
  const start = 'node -r ts-node/register -r tsconfig-paths/register -r dotenv/config main.ts';
  expect(init([], { 'main.ts': '' }, start).notes).toEqual([expect.stringContaining('preloads dotenv/config')]);
});

test('takes values from a template of .env, but only names from .env itself, and finds SQL migrations', () => {
  const { text } = init(['pg'], {
    'server.js': '',
    '.env': 'API_KEY=secret\nDB_HOST=production\n',
    '.env.example': 'LOG_LEVEL=debug\nEMPTY=\nPOSTGRES_URL=127.0.0.1:5433\nDB_PORT=5433\nAPP_PORT=8080\n',
    'db/migrations/1.sql': '',
  });
  const entries = [
    "LOG_LEVEL: 'debug'",
    "DB_HOST: 'db'",
    "POSTGRES_URL: 'db:5432'",
    "DB_PORT: '5432'",
    "APP_PORT: '3000'",
  ];
  for (const entry of [...entries, "schema: './db/migrations'"]) expect(text).toContain(entry);
  expect(text).not.toMatch(/secret|production|EMPTY/);
});
