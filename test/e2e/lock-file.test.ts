import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runCliIn } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

test('proper-lockfile, which relies on the times of folders, protects a counter', async () => {
  const file = join(import.meta.dirname, '../fixtures/services/locked-counter.ts');
  const argv = ['run', '--no-shrink', file, '--faults', 'none', '--seeds', '1', '--workers', '1'];
  expect(await runCliIn(temporaryFolder(), argv)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/unique-ids +holds/),
  });
});
