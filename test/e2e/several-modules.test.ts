import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { codeVersion } from '../../src/search/cases/code-version.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const [REGISTER = '', COUNTER = ''] = ['register.ts', 'counter.ts'].map((name) =>
  fileURLToPath(new URL(`../fixtures/stored/${name}`, import.meta.url)),
);

test('a repeated --module runs the tests of all files, and each failure names its own', async () => {
  const flags = ['--module', REGISTER, '--module', COUNTER, '--seed', '1', '--workers', '1', '--no-shrink'];
  const { code, out } = await runBuiltCli(['run', ...flags], { cwd: temporaryFolder() });
  expect(code).toBe(1);
  expect(out).toMatch(/^register: /m);
  expect(out).toMatch(/replay \S+counter\S+ --module \S+counter\.ts\n/);
});

test('two files cannot export the same name', async () => {
  const cwd = temporaryFolder();
  cpSync(REGISTER, join(cwd, 'copy.ts'));
  const { code, err } = await runBuiltCli(['list', '--module', REGISTER, '--module', 'copy.ts'], { cwd });
  expect([code, err]).toEqual([254, expect.stringContaining('both export a system named "register"')]);
});

test('the code version covers all files', () => {
  const source = { module: COUNTER, options: {}, codeHashes: [] };
  expect(codeVersion({ source: { ...source, otherModules: [REGISTER] } })).not.toBe(codeVersion({ source }));
});
