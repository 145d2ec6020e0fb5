import { spawnSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FAILING_TESTS = `
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { seeds } from ${JSON.stringify(resolve('test/helpers/seeds.ts'))};
describe('a suite', () => {
  test("a loop's seeds (1..9)", () => {
    for (const seed of seeds(9)) {
      console.log('trying ' + seed);
      expect(seed).not.toBe(7);
    }
  });
  test('a property', () => fc.assert(fc.property(fc.noShrink(fc.nat()), (number) => number % 3 !== 0)));
});
`;

test('a failure prints a command that repeats it and runs nothing else', () => {
  const cwd = temporaryFolder();
  const config = { test: { projects: [{ test: { name: 'sample', setupFiles: [resolve('test/setup.ts')] } }] } };
  writeFileSync(join(cwd, 'vitest.config.mjs'), `export default ${JSON.stringify(config)};`);
  writeFileSync(join(cwd, 'failing.test.js'), FAILING_TESTS);
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  const run = (command: string): string => {
    const env = { PATH: process.env['PATH'], NO_COLOR: '1' };
    return spawnSync('sh', ['-c', `${command} 2>&1`], { cwd, env, encoding: 'utf8' }).stdout;
  };

  const all = run('CAPCHECK_PROPERTY_SEED=5 npx vitest run');
  const [loop = '', property = ''] = (all.match(/(?<=^Replay: ).*/gm) ?? []).map(run);
  for (const output of [loop, property]) expect(output).toContain('1 failed | 1 skipped');
  expect(loop.match(/^trying \d$/gm)).toEqual(['trying 7']);
  expect(property).toContain(/Counterexample: \[\d+\]/.exec(all)![0]);
});
