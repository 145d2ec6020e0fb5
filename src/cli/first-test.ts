import { existsSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { UsageError } from './arguments.ts';
import { isSourceFile } from './load-systems.ts';

interface Manifest {
  readonly name?: string;
  readonly main?: string;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

/** The service for which `init` writes a test. */
export interface FirstTest {
  /** Path of the main module from the project's folder. By default, it is searched for. */
  readonly entry: string | undefined;
  readonly port: number;
  /** The path that the clients request. */
  readonly path: string;
}

/** Stores by the packages that connect to them. */
const STORES = [
  {
    packages: ['pg', 'postgres'],
    factory: 'postgres',
    role: 'db',
    comment: " // To create tables first: postgres({ schema: './schema.sql' })",
    url: ['DATABASE_URL', 'postgres://postgres@db/app'],
    settings: /^(PG|POSTGRES|DB|DATABASE)/,
  },
  {
    packages: ['ioredis', 'redis', '@redis/client', 'bullmq'],
    factory: 'redis',
    role: 'redis',
    comment: '',
    url: ['REDIS_URL', 'redis://redis'],
    settings: /^(REDIS|CACHE)/,
  },
];

const USUAL_ENTRIES = ['', 'src/'].flatMap((folder) =>
  ['server', 'app', 'index', 'main'].flatMap((name) =>
    ['ts', 'js', 'mjs', 'cjs'].map((extension) => `${folder}${name}.${extension}`),
  ),
);

/**
 * The text of a test for the service in a folder, with the stores that its package.json suggests.
 *
 * @throws UsageError if the main module cannot be found
 */
export function composeFirstTest(folder: string, { entry: given, port, path }: FirstTest): string {
  const manifest = readPackage(folder);
  const entry = findEntry(folder, manifest, given);
  const stores = STORES.filter(({ packages }) => packages.some((name) => name in (manifest.dependencies ?? {})));
  const imports = ['defineTest', 'healthCheck', 'node', ...stores.map(({ factory }) => factory)];
  const used = variablesIn(folder);
  const env = [`PORT: '${port}'`, ...stores.flatMap((store) => variablesFor(store, used))];
  const name =
    manifest.name
      ?.toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join('-') ?? 'service';
  // Many services have no route for the root, but an error for a path that the user chose means that nothing was tested.
  const isFailure = path === '/' ? 'response.status >= 500' : '!response.ok';
  return `import { ${imports.join(', ')} } from 'capcheck';

export default defineTest({
  name: '${name}',
  nodes: {
${stores.map(({ role, factory, comment }) => `    ${role}: ${factory}(),${comment}\n`).join('')}    api: node(${quote(entry)}, {
      count: 2,
      env: { ${env.join(', ')} },
    }),
  },
  // This checks only that the service recovers from faults. To check its data, choose a workload such as payments()
  // or uniqueIds(), and write a client function for each of its operations: see node_modules/capcheck/docs/reference/test-file.md.
  workload: healthCheck(),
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
}

/** The names of the variables in the service's `.env` files. Their values may be secrets, so they are not copied. */
function variablesIn(folder: string): readonly string[] {
  const files = ['.env', '.env.example'].map((name) => join(folder, name)).filter((path) => existsSync(path));
  const names = files.flatMap((path) => readFileSync(path, 'utf8').match(/(?<=^(?:export )?)\w+(?==)/gm) ?? []);
  return [...new Set(names)];
}

/** Entries of `env` that point the service to a store: for the variables that it uses, or else the usual one. */
function variablesFor({ role, url, settings }: (typeof STORES)[number], used: readonly string[]): readonly string[] {
  const entries = used
    .filter((name) => settings.test(name) && /(HOST|URL|URI)$/.test(name))
    .map((name) => `${name}: '${name.endsWith('HOST') ? role : url[1]}'`);
  return entries.length > 0 ? entries : [`${url[0]}: '${url[1]}'`];
}

function readPackage(folder: string): Manifest {
  const path = join(folder, 'package.json');
  try {
    return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Manifest) : {};
  } catch (error) {
    throw new UsageError(`cannot read ${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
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
  return `'${text.replaceAll(/['\\]/g, String.raw`\$&`)}'`;
}
