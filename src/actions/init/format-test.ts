import { posix } from 'node:path';
import { roleOf, type Store } from './environment/choose-stores.ts';
import { DATA, type Fact, type Variables, type Words } from './fact.ts';
import { blanksOf, type FirstTest } from './first-test.ts';
import { withDot } from './folder.ts';

type Lines = readonly string[];

const WIDTH = 116;
const BLANK_FUNCTION = `
// Marks what the project does not declare. Replace each call, and then remove this function.
function blank(wanted: string): never {
  throw new Error(\`fill in the blank for \${wanted}\`);
}
`;

/** The text of the test file. */
export function formatTest(test: FirstTest): string {
  const { name, stores, workers, module, usesStripe, port, health, notes } = test;
  const imports = new Set([
    'defineTest',
    'http',
    'workloads',
    module ? 'node' : 'command',
    ...stores.map(({ value }) => value.factory),
    ...(workers.length > 0 ? ['command'] : []),
    ...(usesStripe ? ['paymentProvider'] : []),
  ]);
  // A simulated Node process has no data folder, but its own /tmp.
  const data = module ? '/tmp' : DATA;
  const env = Object.fromEntries(
    Object.entries(test.env).map(([key, one]) => [key, { ...one, value: one.value.replaceAll(DATA, data) }]),
  );
  const isFunction = Object.values(env).some(({ value }) => value.includes(DATA));
  const nodes = [
    ...stores.flatMap(formatStore),
    ...(usesStripe
      ? ['// Guess: the service calls Stripe, whose client is a dependency.', 'stripe: paymentProvider(),']
      : []),
    ...formatServer(test),
    ...workers.flatMap((worker) => {
      const own = formatVariables(worker.env);
      const merged = [
        'env: ({ host }) => ({',
        ...indent([isFunction ? '...env({ host }),' : '...env,', ...own]),
        '}),',
      ];
      const options = [...formatPlace(test), ...(own.length === 0 ? ['env,'] : merged), 'ready: () => true,'];
      return [
        comment(worker),
        `${key(roleOf(worker.name))}: command(${list(worker.value)}, {`,
        ...indent(options),
        '}),',
      ];
    }),
  ];
  // Without a declared route, the root may need a login, or be missing.
  const isAnswer = [
    'status < 400',
    ...(health.isGuess ? ['status === 401 || status === 403'] : []),
    ...(health.isGuess ? ["(status === 404 && healthPath === '/')"] : []),
  ].join(' || ');
  return `// Written by capcheck init. Check each line that is marked as a guess.
${notes
  .flatMap((note) => fill(note.split(' ')))
  .map((line) => `// ${line}\n`)
  .join('')}import { ${[...imports].sort().join(', ')} } from 'capcheck';
${blanksOf(test).length > 0 ? BLANK_FUNCTION : ''}
const env = ${isFunction ? '({ host }: { host: { data: string } }) => ({' : '{'}
${indent([...formatVariables(env), ...formatAddresses(test)]).join('\n')}
${isFunction ? '})' : '}'};

${comment(port)}
const baseUrl = ${port.isBlank ? `'http://api:' + ${formatBlank(port)}` : `'http://api:${port.value}'`};
${comment(health)}
const healthPath: string = ${quote(health.value.replace(/^\/?/, '/'))};
// As behind a proxy that ends TLS.
const headers = { 'x-forwarded-proto': 'https' };

async function probe() {
  const response = await fetch(baseUrl + healthPath, { headers, redirect: 'manual' });
  return { status: response.status, body: await response.text() };
}

async function check() {
  const { status, body } = await probe();
  if (${isAnswer}) return status;
  throw new Error(\`GET \${healthPath} returned \${status}: \${body.slice(0, 200)}\`);
}

const nodes = {
${indent(nodes).join('\n')}
};

// This checks only that the service answers again after faults.
export default defineTest({ name: '${name}', nodes, workload: workloads.healthCheck(), client: () => ({ check }) });

// This outline checks the data. Put in your own requests, which write and read the same rows.
// Then run it with --variant atomic. See node_modules/capcheck/docs/tutorials/atomicity.md.
const api = http.client({ baseUrl, headers });

export const atomic = defineTest({
  name: '${name}',
  nodes,
  setup: () => api.post<{ id: number }>('/items', { name: 'first' }),
  workload: workloads.atomic({
    create: () => api.post('/items', { name: 'second' }),
    rename: ({ setup, caller }) => api.patch(\`/items/\${setup.id}\`, { name: \`name \${caller}\` }),
    list: () => api.get('/items'),
    remove: ({ setup }) => api.delete(\`/items/\${setup.id}\`),
  }),
});
`;
}

function formatStore(store: Store): Lines {
  const { role, value: kind, schema } = store;
  const paths = schema?.value.map(withDot);
  const options = paths === undefined ? kind.options : `schema: ${paths.length === 1 ? quote(paths[0]!) : list(paths)}`;
  return [
    ...new Set([store, schema ?? store].map(comment)),
    `${key(role)}: ${kind.factory}(${options === undefined ? '' : `{ ${options} }`}),`,
  ];
}

function formatServer(test: FirstTest): Lines {
  const { server, module, migrate, cwd } = test;
  const { main = '', args = [] } = module ?? {};
  const steps = migrate.flatMap((step, i) => [
    ...(step.source === migrate[i - 1]?.source ? [] : [comment(step)]),
    `${step.isBlank ? formatBlank(step) : list(step.value)},`,
  ]);
  const replace = Object.entries(module?.replace ?? {}).map(([name, other]) => `${key(name)}: ${quote(other)}`);
  const options = [
    ...(args.length > 0 ? [`args: ${list(args)},`] : []),
    ...formatPlace(test),
    'env,',
    ...(replace.length > 0 ? [`replace: { ${replace.join(', ')} },`] : []),
    ...(steps.length > 0 ? ['migrate: [', ...indent(steps), '],'] : []),
    ...(module ? [] : ['ready: async () => (await probe()).status !== 503,']),
  ];
  const start = module
    ? `node(${quote(withDot(posix.join(cwd, main)))}`
    : `command(${server.isBlank ? formatBlank(server) : list(server.value)}`;
  return [comment(server), `api: ${start}, {`, ...indent(options), '}),'];
}

function formatPlace({ cwd }: FirstTest): Lines {
  return cwd === '.' ? [] : [`cwd: ${quote(withDot(cwd))},`];
}

function formatAddresses({ addresses }: FirstTest): Lines {
  if (addresses.length === 0) return [];
  return [
    '// Fill in the names, or set the host, port and user separately. An address in the code could reach your own server.',
    ...addresses.map((one) => `[${formatBlank(one)}]: ${quote(one.value)},`),
  ];
}

/** Grouped by their origin. Templates have many empty variables, which share lines. */
function formatVariables(variables: Variables): Lines {
  const entries = Object.entries(variables);
  return [...new Set(entries.map(([, one]) => comment(one)))].flatMap((heading) => {
    const lines = entries
      .filter(([, one]) => comment(one) === heading)
      .map(([name, one]) => `${key(name)}: ${one.isBlank ? formatBlank(one) : quote(one.value)},`);
    const empty = lines.filter((line) => line.endsWith(` '',`));
    return [heading, ...lines.filter((line) => !empty.includes(line)), ...fill(empty)];
  });
}

function fill(words: Words): Lines {
  const lines: string[] = [];
  for (const word of words.map(oneLine))
    lines.push(lines.length > 0 && lines.at(-1)!.length + word.length < WIDTH ? `${lines.pop()} ${word}` : word);
  return lines;
}

/** Text from the repository must not end a comment. */
const oneLine = (text: string): string => text.replaceAll(/[\n\r\u2028\u2029]/g, ' ');
const comment = ({ source, isGuess, isBlank }: Fact<unknown>): string =>
  isBlank ? '// Fill in:' : `// ${isGuess ? 'Guess:' : 'From'} ${oneLine(source)}.`;
const formatBlank = ({ source }: Fact<unknown>): string => `blank(${quote(source)})`;
const indent = (lines: Lines): Lines => lines.map((line) => `  ${line}`);
const list = (words: Words): string => `[${words.map(quote).join(', ')}]`;
const key = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : quote(name));

function quote(text: string): string {
  if (text === DATA) return 'host.data';
  const escaped = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"');
  if (!text.includes(DATA)) return `'${escaped.replaceAll("'", "\\'")}'`;
  return `\`${escaped.replaceAll(/`|\$\{/g, '\\$&').replaceAll(DATA, () => '${host.data}')}\``;
}
