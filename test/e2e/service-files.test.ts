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
  const env = { XDG_CACHE_HOME: join(cwd, 'cache') };
  const output = async (): Promise<string> =>
    (await runBuiltCli(['run', './test.mjs', '--seeds', '1'], { cwd, env })).err;
  expect(await output()).toContain('Number,String,Object,Team,Date role 13');
  expect(readdirSync(join(cwd, 'cache/capcheck/compiled'))).not.toHaveLength(0);
  writeProject(NUMERIC_ROLE, cwd);
  expect(await output()).toContain('Number,Number,Object,Team,Date role 13');
});

test.each(['commonjs', 'module'])('a real process transpiles as a simulated one does: %s', (type) => {
  const cwd = writeProject({ ...DECORATED, ...TYPESCRIPT, 'package.json': JSON.stringify({ type }) });
  const args = ['--import', resolve('dist/services/live/typescript/register.js'), 'app.ts'];
  expect(execFileSync(process.execPath, args, { cwd, encoding: 'utf8' })).toBe(
    'Number,String,Object,Team,Date role 13\n',
  );
});

test('random power losses find a missing sync between two blocking writes, and the page names it', async () => {
  const cwd = writeProject({
    'app.cjs': `const fs = require('fs'), fd = fs.openSync('data', fs.constants.O_RDWR | fs.constants.O_CREAT);
      const saved = fs.readFileSync(fd), items = Array.from({ length: saved[0] ?? 0 }, (_, i) => (saved[512 + i] ?? 0) - 1);
      require('http').createServer(({ url }, response) => {
        if (url !== '/') {
          fs.writeSync(fd, Buffer.of(Number(url.slice(1)) + 1), 0, 1, 512 + items.length);
          if (process.env.SAFE) fs.fsyncSync(fd);
          fs.writeSync(fd, Buffer.of(items.push(Number(url.slice(1)))), 0, 1, 0);
          fs.fsyncSync(fd);
        }
        response.setHeader('content-type', 'application/json').end(JSON.stringify(items));
      }).listen(80);`,
    'test.mjs': `import { defineTest, http, node, workloads } from 'capcheck';
      const test = (env) => defineTest({ nodes: { api: node('./app.cjs', { env }) }, workload: workloads.set({ onlyFinalReads: true }),
        faults: ['power-loss'], operations: 40, clients: 2,
        client: () => ({ add: async (n) => void (await http.get('http://api/' + n)), read: () => http.get('http://api/') }) });
      export default test({});
      export const safe = test({ SAFE: '1' });`,
  });
  const args = ['run', './test.mjs', '--seeds', '1..8', '--no-shrink', '--workers', '1'];
  const { out } = await runBuiltCli(args, { cwd });
  expect(out).toContain('api created data before the first operation');
  const page = readFileSync(join(cwd, /^report: (.*)/m.exec(out)![1]!), 'utf8');
  expect(page).toContain('<code>data: write of 1 byte at 0</code>');
  expect(page).toMatch(
    /<td>write of 1 byte at 5\d\d( \(zeroed\))?<.td><td>[^<]*no sync between the two changes: write of 1 byte at 0/,
  );
  expect((await runBuiltCli([...args, '--variant', 'safe'], { cwd })).code).toBe(0);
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

test.each([
  ['the folder', 'fs.fsyncSync(fd)', /decisive: create items.\d+/, true],
  ['the file', "fs.fsyncSync(fs.openSync('items', 'r'))", /items.\d+<.code><.td><td><strong>decisive: write/, false],
])('shrinking finds the lost change of a service that does not sync %s', async (_, sync, decisive, isAdvised) => {
  const cwd = writeProject({
    'app.cjs': `const fs = require('fs');
      for (const folder of ['items', 'notes']) fs.mkdirSync(folder, { recursive: true });
      require('http').createServer(({ url }, response) => {
        if (url !== '/') {
          fs.appendFileSync('diary', url);
          fs.writeFileSync('notes' + url, url, { flush: true });
          const fd = fs.openSync('items' + url, 'w');
          fs.writeSync(fd, 'ok');
          ${sync};
        }
        const items = fs.readdirSync('items').filter((name) => fs.readFileSync('items/' + name, 'utf8') === 'ok');
        response.setHeader('content-type', 'application/json').end(JSON.stringify(items.map(Number)));
      }).listen(80);`,
    'test.mjs': `import { defineTest, http, node, workloads } from 'capcheck';
      export default defineTest({ nodes: { api: node('./app.cjs') }, workload: workloads.set({ onlyFinalReads: true }),
        faults: ['power-loss'], operations: 20, clients: 2,
        client: () => ({ add: async (n) => void (await http.get('http://api/' + n)), read: () => http.get('http://api/') }) });`,
  });
  const { out } = await runBuiltCli(['run', './test.mjs', '--seeds', '1..8', '--bail', '--workers', '1'], { cwd });
  const page = readFileSync(join(cwd, /^report: (.*)/m.exec(out)![1]!), 'utf8');
  const section = /<h2 id="lost-writes">.*?<.section>/s.exec(page)![0];
  expect(section).toMatch(decisive);
  expect(section).not.toMatch(/diary|notes/);
  expect(out.includes("fileSystem: 'ordered'")).toBe(isAdvised);
});

test('a real CommonJS process keeps the whole of require, and ignores a loader that it installs', () => {
  const cwd = writeProject({
    ...DECORATED,
    ...TYPESCRIPT,
    'app.ts': `require('ts-node/register');
      console.log(require.main === module, __filename in require.cache, require('./other.js'), require.resolve('lib').slice(-8));`,
    'other.js': `module.exports = require('./lib/types').Role.Admin;`,
  });
  const args = ['--import', resolve('dist/services/live/typescript/register.js'), 'app.ts'];
  expect(execFileSync(process.execPath, args, { cwd, encoding: 'utf8' })).toBe('true true admin index.ts\n');
});
