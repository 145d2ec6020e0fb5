import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';

const MODULE = new URL('../../dist/cli/still-working.js', import.meta.url);

test('lines come while the thread is blocked, and end with the work', async () => {
  // The work blocks until standard input is closed, which happens only after a line has come.
  const program = `import(${JSON.stringify(MODULE)}).then(({ withProgressLines }) =>
    withProgressLines('busy', async () => require('node:fs').readFileSync(0), 5))`;
  const child = spawn(process.execPath, ['--eval', program]);
  expect(String(await once(child.stderr, 'data'))).toMatch(/^after \d+ s: busy\n/);
  child.stdin.end();
  expect(await once(child, 'exit')).toEqual([0, null]);
});
