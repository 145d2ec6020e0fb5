import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, type TestContext } from 'vitest';
import { hasProgram, inOwnLoopback } from '../../src/services/support/machine.ts';
import { planOverlays } from '../../src/services/support/user-files.ts';
import { findProgram, SEARCH_PATH } from '../../src/support/find-program.ts';
import { BUILT_MAIN } from '../helpers/campaign/built-process.ts';
import { onPlainMachine } from '../helpers/live/plain-machine.ts';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** Each caller removes a file of its own in the project, and more elsewhere if `OUTSIDE` is set. */
const REMOVE = `const fs = require('fs');
  module.exports = (name) => {
    for (const folder of [__dirname + '/uploads', ...(process.env.OUTSIDE?.split(':') ?? [])]) {
      fs.rmSync(folder + '/' + name, { force: true });
      fs.writeFileSync(folder + '/new', name);
    }
  };`;
const CALLERS = ['service', 'command', 'migration', 'prepare', 'setup', 'program'];

const PROJECT = {
  'package.json': '{}',
  'remove.cjs': REMOVE,
  'server.cjs': `require('./remove.cjs')(process.argv[2]);
    require('http').createServer((_, response) => response.end('removed')).listen(3000);`,
  // On a simulated host, the project is read-only.
  'program.cjs': `try { require('./remove.cjs')('program'); } catch {}
    require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      console.log(JSON.stringify({ src: dest, dest: src, body: { ...body, type: body.type + '_ok', in_reply_to: body.msg_id } }));
    });`,
  'tests/test.mjs': `import { command, defineTest, http, node, workloads } from 'capcheck';
    import remove from '../remove.cjs';
    const env = process.env.OUTSIDE ? { OUTSIDE: process.env.OUTSIDE } : {};
    const common = {
      nodes: {
        a: node('../server.cjs', { args: ['service'], env }),
        b: command(['node', 'server.cjs', 'command'], {
          cwd: '..',
          env,
          migrate: [['node', '-e', 'require("./remove.cjs")("migration")']],
          prepare: () => remove('prepare'),
        }),
      },
      unconfined: true,
      async setup() {
        remove('setup');
        throw new Error('a ' + (await http.get('http://a:3000')) + ', b ' + (await http.get('http://b:3000')));
      },
    };
    export default defineTest({ ...common, workload: workloads.healthCheck(), faults: [], client: () => ({ check() {} }) });
    export const atomic = defineTest({ ...common, workload: workloads.atomic({ get: () => http.get('http://a:3000') }) });`,
};

type Machine = 'this machine' | 'an ordinary user' | 'no namespaces';

/** Runs a command, expects that it has changed no file, and returns its output. */
async function runHarmlessly(context: TestContext, machine: Machine, args: (project: string) => readonly string[]) {
  context.skip(machine !== 'no namespaces' && inOwnLoopback() === undefined, 'requires namespaces');
  const folders = ['project/uploads', 'home', 'elsewhere'];
  const root = writeProject(
    Object.fromEntries([
      ...Object.entries(PROJECT).map(([name, text]) => [`project/${name}`, text]),
      ...folders.flatMap((folder) => CALLERS.map((name) => [`${folder}/${name}`, 'mine'])),
    ]),
    temporaryFolder(context.onTestFinished),
  );
  const snapshot = (): readonly string[] =>
    readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((name) => statSync(join(root, name)).isFile())
      .map((name) => `${name}: ${readFileSync(join(root, name), 'utf8')}`)
      .sort();
  const before = snapshot();
  const cwd = temporaryFolder(context.onTestFinished);
  symlinkSync(findProgram('false')!, join(cwd, 'unshare'));
  const env: Record<string, string> =
    machine === 'no namespaces'
      ? { PATH: `${cwd}:${SEARCH_PATH}` }
      : { OUTSIDE: `${root}/home:${root}/elsewhere`, HOME: `${root}/home`, XDG_CACHE_HOME: join(cwd, 'cache') };
  const words = args(join(root, 'project'));
  const variables = Object.entries(env).map((entry) => entry.join('='));
  const { output } =
    machine === 'an ordinary user'
      ? await onPlainMachine(context, ['env', ...variables, process.execPath, BUILT_MAIN, ...words])
      : await runBuiltCli(words, { cwd, env }).then(({ out, err }) => ({ output: out + err }));
  expect(snapshot()).toEqual(before);
  return output;
}

test.for([
  ['this machine', []],
  ['this machine', ['--proxies']],
  ['this machine', ['--variant', 'atomic']],
  ['an ordinary user', []],
  ['no namespaces', []],
  ['no namespaces', ['--variant', 'atomic']],
] as const)('with %s, no service, migration or hook of live %j changes a file', async ([machine, flags], context) => {
  const output = await runHarmlessly(context, machine, (project) => ['live', `${project}/tests/test.mjs`, ...flags]);
  expect(output).toContain('a removed, b removed');
});

test.for([
  ['this machine', 'supervisor'],
  ['this machine', 'real-time'],
  ['an ordinary user', 'supervisor'],
  ['no namespaces', 'real-time'],
] as const)('with %s, a program on the %s engine changes no file', async ([machine, engine], context) => {
  const flags = ['-w', 'echo', '--engine', engine, '--node-count', '1', '--time-limit', '1', '--recovery', '0'];
  const output = await runHarmlessly(context, machine, (project) => [
    'maelstrom',
    ...flags,
    ...(machine === 'no namespaces' ? [] : ['--env', 'OUTSIDE']),
    '--bin',
    `${project}/program.cjs`,
  ]);
  expect(output).toContain(': holds');
});

test('what has no overlay is read-only', ({ skip }) => {
  const prefix = inOwnLoopback();
  skip(prefix === undefined, 'requires namespaces');
  const { script } = planOverlays(temporaryFolder(), []);
  const probe = 'for folder in /usr /etc /tmp; do test -w $folder && echo $folder; done';
  const [program, ...args] = [...prefix!, 'sh', '-c', `${script}\n${probe}`];
  expect(spawnSync(program, args, { encoding: 'utf8' }).stdout).toBe('/tmp\n');
});

test.for(['this machine', 'an ordinary user'] as const)(
  'with %s, a simulated store changes no file',
  async (machine, context) => {
    context.skip(!hasProgram('postgres') || !hasProgram('cc'), 'requires PostgreSQL and cc');
    const folder = temporaryFolder(context.onTestFinished);
    const exported = join(folder, 'export.csv');
    writeProject(
      {
        'schema.sql': `create table t (a int); copy t to '${exported}'; select 1 / 0;`,
        'test.mjs': `import { defineTest, postgres, workloads } from 'capcheck';
        export default defineTest({ nodes: { db: postgres({ schema: './schema.sql' }) },
          workload: workloads.healthCheck(), client: () => ({ check() {} }) });`,
      },
      folder,
    );
    chmodSync(folder, 0o777);
    const output = await runHarmlessly(context, machine, () => ['run', join(folder, 'test.mjs'), '--seed', '1']);
    expect(output).toContain('division by zero');
    expect(existsSync(exported)).toBe(false);
  },
);
