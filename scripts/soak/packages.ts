// Runs popular packages, unmodified, in the simulation: once without faults, then under faults. The runs under faults are
// repeated in a fresh process in the opposite order, once for each Node binary, and their digests must be equal.
// Run: npm run soak -- packages [SUBJECT…] [--seeds N] [--node BINARY]… [--memory]
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import type { Fault } from '../../src/nemesis/faults/catalogue.ts';
import { Nemesis } from '../../src/nemesis/nemesis.ts';
import { node } from '../../src/services/definition/nodes/node.ts';
import { implementationOf, type NodeDefinition } from '../../src/services/definition/nodes/node-definition.ts';
import type { PreparedNode } from '../../src/services/definition/nodes/node-implementation.ts';
import { postgres } from '../../src/services/stores/postgres/postgres.ts';
import { redis } from '../../src/services/stores/redis/redis.ts';
import type { Simulation } from '../../src/simulation/simulation.ts';
import { packageFile } from '../../src/support/package-files.ts';
import { Random } from '../../src/workloads/random.ts';
import { runHosts } from '../../test/helpers/service-run.ts';

type Nodes = Readonly<Record<string, NodeDefinition>>;
type Hosts = Readonly<Record<string, PreparedNode>>;

const SUCCESSES = 20;
const FAULTS = 6;
/** Growth of the heap that counts as a leak. */
const MAX_BYTES_PER_SEED = 20_000;

const client = (name: string): NodeDefinition => node(`clients/${name}.js`);
const served = (server: string, by = 'fetch'): Nodes => ({ api: node(`servers/${server}`), client: client(by) });
const onRedis = (name: string): Nodes => ({ redis: redis(), client: client(name) });
const onPostgres = (name: string): Nodes => ({ db: postgres({ schema: 'schema.sql' }), client: client(name) });

const SUBJECTS: Readonly<Record<string, Nodes>> = {
  fetch: served('http.cjs'),
  express: served('express.cjs'),
  fastify: served('fastify.js'),
  hono: served('hono.ts'),
  koa: served('koa.js'),
  nest: served('nest.ts'),
  storage: served('storage.js'),
  logging: served('logging.js'),
  undici: served('express.cjs', 'undici'),
  axios: served('http.cjs', 'axios'),
  ws: served('ws.js', 'ws'),
  ...Object.fromEntries(['ioredis', 'node-redis', 'redlock'].map((name) => [name, onRedis(name)])),
  bullmq: { ...onRedis('bullmq'), api: node('servers/bullmq.js') },
  ...Object.fromEntries(
    ['pg', 'postgres', 'drizzle', 'kysely', 'knex', 'pg-boss'].map((name) => [name, onPostgres(name)]),
  ),
};

/** Programs that cannot run, each with a part of its error. */
const REFUSED: Readonly<Record<string, string>> = {
  bcrypt: 'bcrypt is a native add-on',
  grpc: 'http2.createServer cannot be simulated',
  'pino-transport': 'worker_threads.Worker cannot be simulated',
};

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '5' },
    node: { type: 'string', multiple: true, default: [process.execPath] },
    memory: { type: 'boolean' },
    repeat: { type: 'boolean' },
  },
});
const seeds = Array.from({ length: Number(options.seeds) }, (_, i) => i + 1);
const names = positionals.length > 0 ? positionals : [...Object.keys(SUBJECTS), ...Object.keys(REFUSED)];
const directory = join(realpathSync(tmpdir()), 'capcheck-tested-packages');

/** Installs the packages outside the repository, unless the same ones are there already. */
function install(): void {
  const fixtures = fileURLToPath(packageFile('test/fixtures/packages'));
  const installed = join(directory, 'node_modules', '.installed.json');
  const manifest = join(fixtures, 'package.json');
  mkdirSync(directory, { recursive: true });
  cpSync(fixtures, directory, { recursive: true });
  if (existsSync(installed) && readFileSync(installed).equals(readFileSync(manifest))) return;
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--loglevel=error'], {
    cwd: directory,
    stdio: 'inherit',
  });
  cpSync(manifest, installed);
}

async function withHosts<T>(nodes: Nodes, use: (hosts: Hosts) => Promise<T>): Promise<T> {
  const hosts: Record<string, PreparedNode> = {};
  try {
    for (const [role, definition] of Object.entries(nodes))
      hosts[role] = await implementationOf(definition).prepare!({ role, directory });
    return await use(hosts);
  } finally {
    for (const host of Object.values(hosts)) host.close?.();
  }
}

function faultsOf(seed: number, hosts: readonly string[]): Fault[] {
  const random = new Random(`packages ${seed}`);
  const servers = hosts.filter((host) => host !== 'client');
  return Array.from({ length: FAULTS }, (_, id) => {
    const timing = {
      id,
      atMicros: random.between(300_000, 2_500_000),
      durationMicros: random.between(1000, 1_500_000),
    };
    const targets = [random.pick(servers)];
    if (random.percent(50)) return { ...timing, targets, kind: random.pick(['crash', 'power-loss', 'pause'] as const) };
    const kind = random.pick(['loss', 'duplication', 'reordering', 'reset', 'lost-reply'] as const);
    return {
      ...timing,
      targets,
      kind,
      perMillion: kind === 'reset' ? 1_000_000 : 300_000,
      micros: kind === 'reordering' ? 20_000 : 0,
    };
  });
}

/** Returns the client's output, and a digest of the run's events and of all output. */
async function run(hosts: Hosts, seed: number, faults = faultsOf(seed, Object.keys(hosts))) {
  for (const host of Object.values(hosts)) host.reset?.(seed);
  const at = { 0: (simulation: Simulation) => void new Nemesis(simulation, faults) };
  const { output, digest } = await runHosts(hosts, { seed, at, untilMs: 120_000, untilLine: 'done' });
  const lines = output['client']!;
  if (lines.at(-1) !== 'done')
    throw new Error(`seed ${seed} did not finish: ${JSON.stringify(output, null, 1).slice(-3000)}`);
  // Stack traces differ between versions of Node.
  const text = Object.values(output).flatMap((each) => each.filter((line) => !/^\s+at /.test(line)));
  return { lines, digest: `${digest}/${createHash('sha256').update(text.join('\n')).digest('hex').slice(0, 8)}` };
}

async function check(name: string, hosts: Hosts): Promise<string> {
  const calm = (await run(hosts, 0, [])).lines.join();
  if (calm !== [...Array.from({ length: SUCCESSES }, (_, i) => `ok ${i + 1}`), 'done'].join())
    throw new Error(`wrong results without faults: ${calm}`);
  const before = process.cpuUsage();
  const runs = [];
  for (const seed of seeds) runs.push(await run(hosts, seed));
  const { user, system } = process.cpuUsage(before);
  for (const binary of options.node) {
    const args = [process.argv[1]!, name, '--repeat', '--seeds', options.seeds];
    const repeated = execFileSync(binary, args, { encoding: 'utf8' }).trim().split('\n').reverse();
    const index = runs.findIndex(({ digest }, i) => digest !== repeated[i]);
    if (index >= 0)
      throw new Error(`seed ${seeds[index]} gave ${runs[index]!.digest}, but ${repeated[index]} with ${binary}`);
  }
  const failures = runs.flatMap(({ lines }) => lines).filter((line) => line.startsWith('failed')).length;
  return `repeats; ${failures} operations failed under faults; ${Math.round((user + system) / 1000 / seeds.length)} ms of CPU per seed`;
}

/** Compares the heap after the first half of the seeds, in which code is compiled, with that after the second. */
async function checkMemory(hosts: Hosts): Promise<string> {
  const sizes: number[] = [];
  const half = Math.ceil(seeds.length / 2);
  for (const part of [seeds.slice(0, half), seeds.slice(half)]) {
    for (const seed of part) await run(hosts, seed);
    for (let pass = 0; pass < 3; pass++) await gc!({ type: 'major', execution: 'async' });
    sizes.push(process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers);
  }
  const summary = sizes.map((bytes) => `${(bytes / 1e6).toFixed(1)} MB`).join(', then ');
  if (sizes[1]! - sizes[0]! > half * MAX_BYTES_PER_SEED) throw new Error(`memory grows: ${summary}`);
  return summary;
}

async function checkRefusal(name: string, expected: string): Promise<string> {
  const message = await withHosts({ api: node(`servers/${name}.cjs`) }, runHosts).then(() => 'it runs', String);
  if (!message.includes(expected)) throw new Error(`expected "${expected}", but: ${message}`);
  return `refused: ${expected}`;
}

async function examine(name: string): Promise<string> {
  if (name in REFUSED) return checkRefusal(name, REFUSED[name]!);
  const nodes = SUBJECTS[name];
  if (nodes === undefined) throw new Error(`unknown subject. Available: ${Object.keys(SUBJECTS).join(', ')}`);
  return withHosts(nodes, (hosts) => (options.memory === true ? checkMemory(hosts) : check(name, hosts)));
}

if (options.repeat === true)
  await withHosts(SUBJECTS[names[0]!]!, async (hosts) => {
    for (const seed of seeds.toReversed()) console.log((await run(hosts, seed)).digest);
  });
else {
  install();
  for (const name of names)
    try {
      console.log(name.padEnd(16), await examine(name));
    } catch (error) {
      console.log(name.padEnd(16), 'FAILED:', error instanceof Error ? error.message : error);
      process.exitCode = 1;
    }
}
