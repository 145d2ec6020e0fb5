import { inspect } from 'node:util';
import { type InitStore, isSql, type Service } from './service.ts';

/** Returns the source text of a first test for the service. */
export function formatTest(name: string, service: Service): string {
  const { start, port, path, stores, schema } = service;
  const imports = ['defineTest', 'http', 'workloads', start.factory, ...stores.map(factoryOf)];
  const nodes = [...stores.flatMap((store) => formatStore(store, schema)), ...formatServer(service)];
  return `// Every option is described in node_modules/capcheck/docs/reference/test-file.md.
import { ${imports.sort().join(', ')} } from 'capcheck';

// Rename these variables to the ones that your service reads, and add any others that it needs.
const env = {
  ${formatVariables(service).join('\n  ')}
};

// The service must listen on all interfaces (0.0.0.0), and accept the host name "api".
const baseUrl = 'http://api:${port}';
// Choose a route that queries your stores. A static page can't show whether the service reconnects to them.
const healthPath = ${quote(path)};
// This header stops most frameworks from redirecting to HTTPS.
const headers = { 'x-forwarded-proto': 'https' };

async function getHealth() {
  const response = await fetch(baseUrl + healthPath, { headers, redirect: 'manual' });
  return { ok: response.ok, status: response.status, body: await response.text() };
}

// The processes to start. Their keys are their host names. Add your background workers here too.
const nodes = {
  ${nodes.join('\n  ')}
};

// Step 1: check that the service recovers from crashes and network faults. This test does not check your data.
export default defineTest({
  name: ${quote(name)},
  nodes,
  workload: workloads.healthCheck(),
  client: () => ({
    async check() {
      const { ok, status, body } = await getHealth();
      if (!ok) throw new Error(\`GET \${healthPath} returned \${status}: \${body.slice(0, 200)}\`);
    },
  }),
});

// Step 2: look for races and partial writes. Replace these example requests with your own, which should read and
// write the same rows. Then run with --variant atomic. See node_modules/capcheck/docs/tutorials/atomicity.md.
const api = http.client({ baseUrl, headers });

export const atomic = defineTest({
  name: ${quote(name)},
  nodes,
  setup: () => api.post<{ id: number }>('/items', { name: 'first' }),
  workload: workloads.atomic({
    rename: ({ setup, caller }) => api.patch(\`/items/\${setup.id}\`, { name: \`name \${caller}\` }),
    remove: ({ setup }) => api.delete(\`/items/\${setup.id}\`),
    list: () => api.get('/items'),
  }),
});
`;
}

function formatVariables({ port, stores, env }: Service): readonly string[] {
  const defaults: Record<string, string> = { PORT: String(port) };
  for (const { name, variable, url } of stores) {
    // Two SQL databases can't both use DATABASE_URL.
    defaults[variable in defaults ? `${name.toUpperCase()}_URL` : variable] = url;
  }
  return Object.entries({ ...defaults, ...env }).map(([name, value]) => `${name}: ${quote(value)},`);
}

function formatStore(store: InitStore, schema: string | undefined): readonly string[] {
  const line = (options = ''): string => `${store.name}: ${factoryOf(store)}(${options}),`;
  if (!isSql(store)) return [line(store.options)];
  if (schema !== undefined) return [line(`{ schema: ${quotePath(schema)} }`)];
  return ["// The database starts empty. To create its tables from SQL, pass { schema: './schema.sql' }.", line()];
}

function formatServer({ start: { factory, argv }, migrate }: Service): readonly string[] {
  const options = [
    '  env,',
    "  // Commands to run once before the first start, such as ['python', 'manage.py', 'migrate'].",
    `  ${migrate.length === 0 ? '// ' : ''}migrate: [${migrate.map(quoteAll).join(', ')}],`,
  ];
  if (factory === 'command')
    return [
      `api: command(${quoteAll(argv)}, {`,
      ...options,
      '  ready: async () => (await getHealth()).status !== 503,',
      '}),',
    ];
  const [entry, ...args] = argv;
  if (args.length > 0) options.unshift(`  args: ${quoteAll(args)},`);
  return [`api: node(${quotePath(entry!)}, {`, ...options, '}),'];
}

const factoryOf = ({ name, factory }: InitStore): string => factory ?? name;
const quote = (text: string): string => inspect(text, { breakLength: Infinity, maxStringLength: null });
const quoteAll = (words: readonly string[]): string => `[${words.map(quote).join(', ')}]`;
const quotePath = (path: string): string => quote(/^(\.*\/|\w:)/.test(path) ? path : `./${path}`);
