import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, type TestContext } from 'vitest';
import { whyNoHosts } from '../../src/services/hosts/linux/availability.ts';
import { inOwnLoopback } from '../../src/services/support/machine.ts';
import { restrictWrites } from '../../src/services/support/restrict-writes.ts';
import { cacheFolder } from '../../src/support/build-cache.ts';
import { findProgram, SEARCH_PATH } from '../../src/support/find-program.ts';
import { allOutputOf } from '../helpers/outputs.ts';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** Neither its name nor its value looks like a secret, so only the rule on inheritance can keep it out. */
const SHELL = { SHOP_MOTTO: 'plain words of the shell' };
const MINE = ['.cache/myapp/download.bin', 'notes/a.txt'];

const PROJECT = {
  'package.json': '{}',
  'data/items.log': 'left over\n',
  'careless.cjs': `const fs = require('fs');
    console.error('environment ' + JSON.stringify(process.env));
    for (const home of [process.env.GIVEN_HOME, require('os').homedir()])
      for (const folder of ['.cache/myapp', 'notes'])
        try { fs.rmSync(home + '/' + folder, { recursive: true, force: true }); } catch {}`,
  'server.cjs': `require('./careless.cjs');
    require('fs').appendFileSync('data/items.log', 'more');
    require('http').createServer((_, response) => response.end('{}')).listen(3000);`,
  'program.cjs': `require('./careless.cjs');
    require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      console.log(JSON.stringify({ src: dest, dest: src, body: { ...body, type: body.type + '_ok', in_reply_to: body.msg_id } }));
    });`,
  'test.mjs': `import { homedir } from 'node:os';
    import { command, defineTest, http, maelstromNode, node, noLogLine, workloads } from 'capcheck';
    const env = { GIVEN_HOME: homedir() };
    const common = { faults: [], guarantees: [noLogLine(/environment/)], recoveryMillis: 200 };
    const service = (n) => defineTest({ ...common, nodes: { n }, workload: workloads.healthCheck(), unconfined: true,
      client: () => ({ check: () => http.get('http://n:3000/') }), operations: 10, live: { timeLimitMillis: 500 } });
    const program = (engine) => defineTest({ ...common, nodes: { n: maelstromNode('./program.cjs', { env }) },
      workload: 'echo', timeLimitMillis: 1000, ...(engine && { maelstrom: { engine } }) });
    export const hosted = service(node('./server.cjs', { env }));
    export const supervised = service(command(['node', 'server.cjs'], { env }));
    export const hostedProgram = program();
    export const supervisedProgram = program('supervisor');`,
};

async function expectNoHarm(context: TestContext, command: string, variant: string, hasNamespaces: boolean) {
  const [cwd, home, tools] = [1, 2, 3].map(() => temporaryFolder(context.onTestFinished)) as [string, string, string];
  writeProject(PROJECT, cwd);
  writeProject(Object.fromEntries(MINE.map((name) => [name, 'mine'])), home);
  // The cache must be in the made-up home folder, beside the user's files. This saves compiling the supervisor again.
  if (command === 'run') symlinkSync(cacheFolder(), join(home, '.cache/capcheck'));
  if (!hasNamespaces) symlinkSync(findProgram('false')!, join(tools, 'unshare'));
  const env = { ...SHELL, HOME: home, XDG_CACHE_HOME: '', PATH: `${tools}:${SEARCH_PATH}` };
  const args = [command, 'test.mjs', '--variant', variant, '--seed', '1', '--no-shrink', '--save', '--out', 'out'];
  const finished = await runBuiltCli(args, { cwd, env });
  const output = allOutputOf(finished, join(cwd, 'out'));

  expect(finished).toMatchObject({ code: 1 });
  expect(output).toMatch(/environment \{.*GIVEN_HOME/);
  expect(output).not.toMatch(/SHOP_MOTTO|plain words/);
  expect(MINE.filter((name) => existsSync(join(home, name)))).toEqual(MINE);
  expect(readFileSync(join(cwd, 'data/items.log'), 'utf8')).toBe('left over\n');
  if (!variant.endsWith('program')) expect(finished.out).toMatch(/the real contents of .*data\/items\.log/);
}

test.for([
  ['run', 'hosted'],
  ['run', 'supervised'],
  ['run', 'hosted-program'],
  ['run', 'supervised-program'],
  ['live', 'hosted'],
  ['live', 'supervised'],
  ['live', 'hosted-program'],
] as const)('under %s, a %s node leaks no variable and loses no file', async ([command, variant], context) => {
  context.skip(inOwnLoopback() === undefined || whyNoHosts() !== undefined, 'requires namespaces and the supervisor');
  await expectNoHarm(context, command, variant, true);
});

test.for(['hosted', 'supervised', 'hosted-program'])(
  'nor does a live %s node without namespaces',
  async (variant, context) => {
    context.skip(
      restrictWrites(temporaryFolder(context.onTestFinished)).prefix.length === 0,
      'requires Landlock and cc',
    );
    await expectNoHarm(context, 'live', variant, false);
  },
);
