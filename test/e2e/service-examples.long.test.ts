import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

// A few seeds only: `npm run soak -- examples` searches, shrinks, and runs the fixed versions for longer. The examples
// with PostgreSQL get a range, since their runs depend on whether a server is installed.
test.each([
  { example: 'payments', seeds: '1..3' },
  { example: 'lock', seeds: '7..7' },
  { example: 'jobs', seeds: '1..1' },
  { example: 'cache', seeds: '1..3' },
])('the example $example is violated, and its fixed version holds', async ({ example, seeds }) => {
  const run = (file: string) =>
    runBuiltCli(['run', resolve('examples', example, file), '--seeds', seeds, '--workers', '1'], {
      cwd: temporaryFolder(),
    });
  const buggy = await run(`${example}.ts`);
  expect(buggy.code, buggy.out + buggy.err).toBe(1);
  const fixed = await run(`${example}-fixed.ts`);
  expect(fixed.code, fixed.out + fixed.err).toBe(0);
});
