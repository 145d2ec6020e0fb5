import { expect, test } from 'vitest';
import { runCliHere } from '../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

const run = (...flags: readonly string[]) =>
  runCliHere(
    'run',
    'test/fixtures/cap/untested.ts',
    '--ops',
    '30',
    '--workers',
    '1',
    '--out',
    temporaryFolder(),
    ...flags,
  );

test('a default search does not pass if it never tested a guarantee', async () => {
  const { code, out } = await run();
  expect(out).toContain('note: clean-deletes: no key was deleted');
  expect(out).toContain('note: no run tested clean-deletes');
  expect(code).toBe(2);
});

test('a narrower search need not test every guarantee, and still names the exempt operations', async () => {
  const { code, out } = await run('--faults', 'dead-node');
  expect(out).toMatch(/^design \(CP\): partly tested .*not tested: clean-deletes.*; exempt: read$/m);
  expect(code).toBe(0);
});
