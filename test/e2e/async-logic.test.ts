import { spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

const blocks = readFileSync('docs/how-to/async-logic.md', 'utf8').matchAll(/^```js\n(.*?)^```$/gms);
const [CACHE, TEST] = [...blocks].map(([, code]) => code!);

test.for([
  ['finds the race', CACHE!, 1],
  ['passes a store without a cache', 'export const cached = (store) => store;', 0],
] as const)('the test of the guide %s', ([, cache, status]) => {
  const seeded = TEST!
    .replace("'capcheck'", JSON.stringify(resolve('dist/api/index.js')))
    .replace("'capcheck/vitest'", JSON.stringify(resolve('dist/api/vitest.js')))
    .replace('function fakeStore', 'fc.configureGlobal({ seed: 1 });\n$&');
  const cwd = writeProject({ 'cache.js': cache, 'cache.test.mjs': seeded, 'package.json': '{ "type": "module" }' });
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  const ran = spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], { cwd, encoding: 'utf8' });
  expect(ran.status, ran.stdout + ran.stderr).toBe(status);
  expect(ran.stderr.includes('stale-read')).toBe(status === 1);
});

test.for([
  ['vacuous', 'its calls never wait', 'async', '', 1],
  ['vacuous', 'its calls never wait on any host', 'async', '', 2],
  ['holds', 'its calls take turns', 'async', 'await sleep(50);', 1],
  ['holds', 'its functions are synchronous', '', '', 1],
] as const)('a library is %s if %s', async ([verdict, , modifier, wait, count]) => {
  const cwd = writeProject({
    'ids.mjs': `import { setTimeout as sleep } from 'node:timers/promises';
      export ${modifier} function generate() { ${wait} return crypto.randomUUID(); }`,
    'test.mjs': `import { defineTest, library } from 'capcheck';
      export default defineTest({ nodes: { app: library('./ids.mjs', { count: ${count} }) }, workload: 'unique-ids', faults: [] });`,
  });
  const { out, err } = await runBuiltCli(['run', 'test.mjs', '--seed', '1'], { cwd });
  expect(out, err).toContain(`: ${verdict} (`);
  expect(out.includes('no two calls interleaved')).toBe(verdict === 'vacuous');
});
