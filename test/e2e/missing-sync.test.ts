// The other replicas repair what one loses, so a missing sync shows only if all of them lose power at the same step.
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FILE = resolve('test/fixtures/services/compacting/tests.ts');

test('the default search soon finds a compaction that is not synced, and the fix holds', async ({ onTestFinished }) => {
  const cwd = temporaryFolder(onTestFinished);
  const run = (...flags: string[]) =>
    runBuiltCli(['run', FILE, '--seeds', '1..15', '--workers', '1', '--bail', '--no-shrink', ...flags], { cwd });
  const broken = await run();
  expect([broken.code, broken.out]).toEqual([1, expect.stringMatching(/is a final read and is\s+missing/)]);
  expect((await run('--variant', 'flushing')).code).toBe(0);
});
