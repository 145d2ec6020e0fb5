import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { isSourceFile } from '../../report/run/find-modules.ts';
import { UsageError } from '../../support/usage-error.ts';
import { composeEnvironment, type StoreAddress } from './first-environment.ts';
import {
  frameworkProgram,
  type Manifest,
  notesOn,
  otherStoresOf,
  prismaOf,
  readJson,
  replacementsFor,
} from './project-stack.ts';

/** The service for which `init` writes a test. */
export interface FirstTest {
  /** Path of the main module from the project's folder. By default, it is searched for. */
  readonly entry: string | undefined;
  readonly port: number;
  /** The path that the clients request. */
  readonly path: string;
}

interface OfferedStore extends StoreAddress {
  readonly factory: string;
  /** Its clients, unless `otherStoresOf` knows them. */
  readonly packages?: readonly string[];
  readonly options?: string;
  readonly comment?: string;
}

const STORES: readonly OfferedStore[] = [
  {
    packages: ['pg', 'postgres', 'pg-promise', '@prisma/adapter-pg', '@mikro-orm/postgresql'],
    factory: 'postgres',
    role: 'db',
    port: 5432,
    comment: "To create tables first: postgres({ schema: './schema.sql' })",
    url: ['DATABASE_URL', 'postgres://postgres@db/app'],
    settings: /^(PG|POSTGRES|DB|DATABASE)/,
  },
  {
    packages: ['ioredis', 'redis', '@redis/client', 'bullmq'],
    factory: 'redis',
    role: 'redis',
    port: 6379,
    url: ['REDIS_URL', 'redis://redis'],
    settings: /^(REDIS|CACHE)/,
  },
  {
    factory: 'mariadb',
    role: 'mysql',
    port: 3306,
    comment: 'It accepts any user and password, and has the empty database "test".',
    url: ['DATABASE_URL', 'mysql://root@mysql/test'],
    settings: /^(MYSQL|MARIA|DB|DATABASE)/,
    database: 'test',
  },
  {
    factory: 'mongodb',
    options: '{ count: 1 }',
    role: 'mongo',
    port: 27017,
    url: ['MONGODB_URI', 'mongodb://mongo/app'],
    settings: /^(MONGO|DB|DATABASE)/,
  },
  {
    factory: 'nats',
    role: 'nats',
    host: 'nats1',
    port: 4222,
    url: ['NATS_URL', 'nats://nats1:4222'],
    settings: /^NATS/,
  },
];

const MAX_INLINE_VARIABLES = 3;
const MIGRATION_FOLDERS = ['./migrations', './db/migrations', './database/migrations', './drizzle'];

const USUAL_ENTRIES = ['', 'src/'].flatMap((folder) =>
  ['server', 'app', 'index', 'main'].flatMap((name) =>
    ['ts', 'js', 'mjs', 'cjs'].map((extension) => `${folder}${name}.${extension}`),
  ),
);

/**
 * The text of a test for the service in a folder, with the stores that its package.json suggests, and notes on what it lacks.
 *
 * @throws UsageError if the main module cannot be found
 */
export function composeFirstTest(
  folder: string,
  { entry: given, port, path }: FirstTest,
): { readonly text: string; readonly notes: readonly string[] } {
  const manifest: Manifest = readJson(join(folder, 'package.json'));
  const program = given === undefined ? frameworkProgram(folder, manifest) : undefined;
  const entry = findEntry(folder, manifest, given ?? program?.entry);
  const prisma = prismaOf(folder, manifest);
  const clients = { ...manifest.dependencies, ...(prisma?.provider === 'postgresql' && { pg: '' }) };
  const others = otherStoresOf(manifest, prisma).map(({ store }) => store.factory);
  const stores = STORES.filter(
    ({ packages, factory }) => packages?.some((name) => name in clients) ?? others.includes(factory),
  );
  const factories = stores.map(({ factory }) => factory);
  const migrations = prisma?.migrations ?? findMigrations(folder);
  const storeLines = stores.map(({ role, factory, options = '', comment = '' }) =>
    factory === 'postgres' && migrations !== undefined
      ? `    ${role}: postgres({ schema: ${quote(migrations)} }),\n`
      : `    ${role}: ${factory}(${options}),${comment && ` // ${comment}`}\n`,
  );
  const replace = replacementsFor(manifest).map((pair) => pair.map(quote).join(': '));
  const options = [
    ...(program?.args === undefined ? [] : [`args: [${program.args.map(quote).join(', ')}]`]),
    ...(replace.length === 0 ? [] : [`replace: { ${replace.join(', ')} }`]),
  ];
  const imports = ['defineTest', 'node', ...factories, 'workloads'];
  const env = Object.entries(composeEnvironment(folder, port, stores)).map(
    ([key, value]) => `${/^[a-z_]\w*$/i.test(key) ? key : quote(key)}: ${quote(value)}`,
  );
  const envText =
    env.length > MAX_INLINE_VARIABLES
      ? `\n${env.map((line) => `        ${line},\n`).join('')}      `
      : ` ${env.join(', ')} `;
  const name =
    manifest.name
      ?.toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join('-') ?? 'service';
  // Many services have no route for the root, but an error for a path that the user chose means that nothing was tested.
  const isFailure = path === '/' ? 'response.status >= 500' : '!response.ok';
  const text = `import { ${imports.join(', ')} } from 'capcheck';

export default defineTest({
  name: '${name}',
  nodes: {
${storeLines.join('')}    api: node(${quote(entry)}, {
      count: 2,
      env: {${envText}},
${options.map((option) => `      ${option},\n`).join('')}    }),
  },
  // This checks only that the service recovers from faults. To check its data, choose a workload such as payments()
  // or uniqueIds(), and write a client function for each of its operations: see node_modules/capcheck/docs/reference/test-file.md.
  workload: workloads.healthCheck(),
  client: ({ pick }) => ({
    async check() {
      const response = await fetch(new URL(${quote(path)}, \`http://\${pick('api')}:${port}\`));
      await response.arrayBuffer();
      if (${isFailure}) throw new Error(\`status \${response.status}\`);
      return response.status;
    },
  }),
});
`;
  return { text, notes: notesOn(resolve(folder), manifest, entry, factories) };
}

/** A folder of SQL migrations with a usual name. */
function findMigrations(folder: string): string | undefined {
  const hasSql = (path: string): boolean =>
    statSync(path, { throwIfNoEntry: false })?.isDirectory() === true &&
    readdirSync(path).some((name) => name.endsWith('.sql'));
  return MIGRATION_FOLDERS.find((name) => hasSql(join(folder, name)));
}

function findEntry(folder: string, { scripts = {}, main = '' }: Manifest, given: string | undefined): string {
  // The last file of a script is its main module; earlier ones are preloaded. express-generator's has no extension.
  const isProgram = (word: string): boolean => isSourceFile(word) || /(^|\/)bin\/[\w-]+$/.test(word);
  const started = ['start', 'dev'].flatMap((name) => scripts[name]?.split(/\s+/).findLast(isProgram) ?? []);
  const candidates = given === undefined ? [...started, ...[main].filter(isSourceFile), ...USUAL_ENTRIES] : [given];
  const found = candidates.find((candidate) => existsSync(resolve(folder, candidate)));
  if (found !== undefined) return `./${relative(folder, resolve(folder, found)).replaceAll('\\', '/')}`;
  if (given !== undefined) throw new UsageError(`file not found: "${given}".`);
  throw new UsageError('cannot find the main module of a service; name it, as in: capcheck init src/server.ts');
}

function quote(text: string): string {
  return `'${text.replaceAll(/['\\]/g, String.raw`\$&`).replaceAll('\n', String.raw`\n`)}'`;
}
