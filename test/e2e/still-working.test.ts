import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';

const MODULE = new URL('../../dist/cli/still-working.js', import.meta.url);
const SEARCH = new URL('../../dist/checkers/long-search.js', import.meta.url);

test.each([
  ['large work', true, 0],
  ['small work whose search turns out long', false, 100_000_000],
])('lines come while the thread is blocked, and end with it: %s', async (_, isLarge, steps) => {
  // The work blocks until standard input is closed, which happens only after a line has come.
  const program = `Promise.all(${JSON.stringify([MODULE, SEARCH])}.map((url) => import(url))).then(([lines, search]) =>
    lines.withProgressLines({ text: 'busy', isLarge: ${isLarge}, intervalMillis: 5 }, async () => {
      search.noteSearchSteps(${steps});
      require('node:fs').readFileSync(0);
    }))`;
  const child = spawn(process.execPath, ['--eval', program]);
  expect(String(await once(child.stderr, 'data'))).toMatch(/^after \d+ s: busy\n/);
  child.stdin.end();
  expect(await once(child, 'exit')).toEqual([0, null]);
});
