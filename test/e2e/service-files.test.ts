import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { DECORATED, TYPESCRIPT, writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

const NUMERIC_ROLE = { 'lib/types.ts': DECORATED['lib/types.ts']!.replace(`'admin'`, '1') };

test('the cache of compiled modules notices a change to an imported type', async () => {
  const cwd = writeProject({
    ...DECORATED,
    ...TYPESCRIPT,
    'app.ts': `${DECORATED['app.ts']} process.exit(1);`,
    'test.mjs': `import { defineTest, node, workloads } from 'capcheck';
      export default defineTest({ nodes: { api: node('./app.ts') }, workload: workloads.healthCheck(), client: () => ({}) });`,
  });
  const output = async (): Promise<string> => (await runBuiltCli(['run', './test.mjs', '--seeds', '1'], { cwd })).err;
  expect(await output()).toContain('Number,String,Object,Team,Date role 13');
  expect(readdirSync(join(cwd, 'node_modules/.cache/capcheck'))).not.toHaveLength(0);
  writeProject(NUMERIC_ROLE, cwd);
  expect(await output()).toContain('Number,Number,Object,Team,Date role 13');
});

test.each(['commonjs', 'module'])('a real process transpiles as a simulated one does: %s', (type) => {
  const cwd = writeProject({ ...DECORATED, ...TYPESCRIPT, 'package.json': JSON.stringify({ type }) });
  const args = ['--import', resolve('dist/runners/live/typescript/register.js'), 'app.ts'];
  expect(execFileSync(process.execPath, args, { cwd, encoding: 'utf8' })).toBe(
    'Number,String,Object,Team,Date role 13\n',
  );
});

test('the page of a case shows file operations, and the changes that a power loss has discarded', async () => {
  const cwd = writeProject({
    'app.cjs': `const fs = require('fs');
      const read = () => (fs.existsSync('data') ? fs.readFileSync('data', 'utf8').split(',').slice(1).map(Number) : []);
      require('http').createServer(({ url }, response) => {
        if (url !== '/') fs.appendFileSync('data', ',' + url.slice(1));
        response.setHeader('content-type', 'application/json').end(JSON.stringify(read()));
      }).listen(80);`,
    'test.mjs': `import { defineTest, http, node, workloads } from 'capcheck';
      export default defineTest({ nodes: { api: node('./app.cjs') }, workload: workloads.set(), faults: ['power-loss'], operations: 30, clients: 1,
        client: () => ({ add: async (n) => void (await http.get('http://api/' + n)), read: () => http.get('http://api/') }) });`,
  });
  const { out } = await runBuiltCli(['run', './test.mjs', '--seeds', '1..3', '--no-shrink', '--workers', '1'], { cwd });
  const page = readFileSync(join(cwd, /^page: (.*)/m.exec(out)![1]!), 'utf8');
  expect(page).toMatch(/<code>write data: \d bytes at 0<\/code>/);
  expect(page).toContain('Unsynced changes were lost: data ');
});

test('a service that fails every request is shown with its first error, and its whole log is saved', async () => {
  const cwd = writeProject({
    'app.cjs': `for (let i = 0; i < 50; i++) console.log('banner', i);
      require('http').createServer((_, response) => {
        console.error('Error: no such table');
        response.writeHead(500).end();
      }).listen(80);`,
    'test.mjs': `import { defineTest, defineWorkload, http, node } from 'capcheck';
      export default defineTest({ nodes: { api: node('./app.cjs') }, workload: defineWorkload({ ask: {} }), operations: 4,
        client: () => ({ ask: () => http.get('http://api/') }) });`,
  });
  const { code, err } = await runBuiltCli(['run', './test.mjs', '--out', 'out'], { cwd });
  expect([code, err]).toEqual([
    254,
    expect.stringMatching(/:\n +api \| Error: no such table\n.*logs: out.logs.api\.log/s),
  ]);
  expect(readFileSync(join(cwd, 'out/logs/api.log'), 'utf8')).toMatch(/banner 0\n.*no such table/s);
});

test('compiling the test file during a run does not change the stacks of errors', async () => {
  const cwd = writeProject({
    'app.cjs': `require('http').createServer((_, response) => response.end(String(Error.stackTraceLimit))).listen(80);`,
    'test.ts': `import { defineTest, defineWorkload, http, node } from 'capcheck';
      export default defineTest({ nodes: { api: node('./app.cjs') }, workload: defineWorkload({ ask: {} }), operations: 4,
        client: () => ({ ask: () => http.get('http://api/') }) });`,
  });
  const { err } = await runBuiltCli(['run', './test.ts', '--seed', '1', '--faults', 'none', '--log-net-send'], { cwd });
  expect(err).toContain('200 OK 10\n');
});
