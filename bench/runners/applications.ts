// Compares this build with an earlier commit on two public applications and on the fixed examples, under the default
// faults: the operations that succeed, their number per CPU second, and the kinds of faults that occur. CPU time is that
// of the whole command and its PostgreSQL. Both builds run concurrently. Needs a build, PostgreSQL and perf.
// Run: npm run bench -- applications COMMIT [--seeds 20] [--only unleash,postgraphile,cache,jobs,lock,payments,start]
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildCommit, HERE } from '../support/build-commit.ts';
import { median } from '../support/measure.ts';
import { runCapcheck } from '../support/run-capcheck.ts';

const PACKAGES = ['unleash-server@6.10.1', 'postgraphile@4.14.1'];
const EXAMPLES = ['cache', 'jobs', 'lock', 'payments'];
const START_ROUNDS = 5;

/** The tests are text, since they import the entry that each build has. */
const APPLICATIONS: Readonly<Record<string, string>> = {
  unleash: `
    const token = '*:*.test-admin-token';
    const options = { headers: { authorization: token } };
    const url = 'http://api:4242/api/admin/projects/default/features';
    const env = {
      DATABASE_URL: 'postgres://postgres@db/unleash', DATABASE_SSL: 'false', INIT_ADMIN_API_TOKENS: token,
      CHECK_VERSION: 'false', SEND_TELEMETRY: 'false',
    };
    export default defineTest({
      nodes: { db: postgres({ engine: 'server' }), api: node('./start-unleash.js', { env }) },
      workload: set(),
      client: () => ({
        add: async (n) => void (await post(url, { name: 'f' + n }, options)),
        read: async () => (await get(url, options)).features.map(({ name }) => Number(name.slice(1))),
      }),
    });`,
  postgraphile: `
    async function ask(query) {
      const { data, errors } = await post('http://api:5000/graphql', { query });
      if (errors) throw new Error(errors[0].message);
      return data;
    }
    const args = ['-c', 'postgres://postgres@db/app', '--retry-on-init-fail'];
    export default defineTest({
      nodes: {
        db: postgres({ engine: 'server', schema: './items.sql' }),
        api: node('./node_modules/postgraphile/cli.js', { args }),
      },
      workload: set(),
      client: () => ({
        add: async (n) => void (await ask('mutation { createItem(input: { item: { n: ' + n + ' } }) { item { id } } }')),
        read: async () => (await ask('{ allItems { nodes { n } } }')).allItems.nodes.map(({ n }) => n),
      }),
    });`,
};

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '20' },
    only: { type: 'string', default: [...Object.keys(APPLICATIONS), ...EXAMPLES, 'start'].join() },
  },
});
const [commit] = positionals;
if (commit === undefined) throw new Error('missing commit to compare against: npm run bench -- applications COMMIT');
const folder = mkdtempSync(join(tmpdir(), 'capcheck-applications-'));
const applications = join(folder, 'applications');
const builds = [join(folder, 'build'), HERE];

interface Result {
  readonly availabilityCost: { readonly operations: number; readonly answered: number };
  readonly marks: readonly { readonly name: string }[];
}

interface Measurement {
  readonly verdict: string;
  readonly operations: number;
  readonly answered: number;
  readonly kinds: number;
  readonly seconds: number;
}

async function measure(build: string, file: string, seeds: string): Promise<Measurement> {
  const out = mkdtempSync(join(folder, 'out-'));
  const { document, cpuSeconds } = await runCapcheck(build, ['run', file, '--seeds', seeds, '--out', out]);
  const { verdict, results } = document as { verdict: string; results: [Result] };
  const kinds = results[0].marks.filter(({ name }) => /^fault [\w-]+$/.test(name)).length;
  return { verdict, ...results[0].availabilityCost, kinds, seconds: cpuSeconds };
}

/** The test file of a subject for a build. */
function fileOf(subject: string, build: string): string {
  if (EXAMPLES.includes(subject)) return join(build, `examples/${subject}/${subject}-fixed.ts`);
  if (!Object.hasOwn(APPLICATIONS, subject)) throw new Error(`unknown name "${subject}" in --only`);
  const { exports } = JSON.parse(readFileSync(join(build, 'package.json'), 'utf8')) as { exports: object };
  const entry = './service' in exports ? 'capcheck/service' : 'capcheck';
  const file = join(applications, `${subject}-${builds.indexOf(build)}.mjs`);
  // Earlier builds have no namespaces.
  const imports = `import * as api from '${entry}';
    const { defineTest, get, node, post, postgres, set } = { ...api, ...api.http, ...api.workloads };`;
  writeFileSync(file, imports + APPLICATIONS[subject]);
  return file;
}

function measureBoth(subject: string, seeds: string): Promise<readonly Measurement[]> {
  return Promise.all(builds.map((build) => measure(build, fileOf(subject, build), seeds)));
}

function printRow(subject: string, pair: readonly Measurement[]): void {
  const both = (figure: (measured: Measurement) => string | number): string => pair.map(figure).join(' → ');
  const rateOf = ({ answered, seconds }: Measurement): number => answered / seconds;
  const cells = [
    both(({ answered, operations }) => `${answered}/${operations} (${Math.round((100 * answered) / operations)} %)`),
    `${both(({ seconds }) => seconds.toFixed(1))} CPU s`,
    `${(rateOf(pair[1]!) / rateOf(pair[0]!)).toFixed(1)}× per CPU second`,
    `${both(({ kinds }) => kinds)} kinds`,
    both(({ verdict }) => verdict),
  ];
  console.log(`${subject.padEnd(18)} ${cells.join('; ')}`);
}

function add(a: Measurement, b: Measurement): Measurement {
  const sum = (field: 'operations' | 'answered' | 'seconds'): number => a[field] + b[field];
  const verdict = a.verdict === b.verdict ? a.verdict : 'mixed';
  const kinds = Math.min(a.kinds, b.kinds);
  return { verdict, kinds, operations: sum('operations'), answered: sum('answered'), seconds: sum('seconds') };
}

/** The first command fills the caches, and is not counted. */
async function compareStart(): Promise<void> {
  const pairs: (readonly Measurement[])[] = [];
  while (pairs.length <= START_ROUNDS) pairs.push(await measureBoth('lock', '1'));
  const [before, now] = builds.map((_, i) => median(pairs.slice(1).map((pair) => pair[i]!.seconds)));
  console.log(
    `one seed of lock   ${before!.toFixed(2)} → ${now!.toFixed(2)} CPU s; ${(now! / before!).toFixed(2)} of it`,
  );
}

function installApplications(): void {
  mkdirSync(applications);
  writeFileSync(join(applications, 'package.json'), '{}');
  writeFileSync(join(applications, 'start-unleash.js'), "require('unleash-server').start();");
  writeFileSync(join(applications, 'items.sql'), 'CREATE TABLE items (id serial PRIMARY KEY, n int NOT NULL);');
  const flags = ['--silent', '--ignore-scripts', '--legacy-peer-deps'];
  execFileSync('npm', ['install', ...flags, ...PACKAGES], { cwd: applications, stdio: 'inherit' });
}

try {
  buildCommit(commit, builds[0]!);
  installApplications();
  const ofApplications: (readonly Measurement[])[] = [];
  for (const subject of values.only.split(',')) {
    if (subject === 'start') await compareStart();
    else {
      const pair = await measureBoth(subject, `1..${values.seeds}`);
      printRow(subject, pair);
      if (subject in APPLICATIONS) ofApplications.push(pair);
    }
  }
  const totals = (i: number): Measurement => ofApplications.map((pair) => pair[i]!).reduce(add);
  if (ofApplications.length > 1) printRow('both applications', [totals(0), totals(1)]);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
