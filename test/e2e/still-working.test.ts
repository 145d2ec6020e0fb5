import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';

const MODULE = new URL('../../src/actions/check/still-working.ts', import.meta.url);
const SEARCH = new URL('../../src/checkers/core/long-search.ts', import.meta.url);

test('does not claim to be busy while the work waits for its input', async () => {
  const program = `import(${JSON.stringify(MODULE)}).then((lines) =>
    lines.withProgressLines({ text: 'busy', isLarge: true, intervalMillis: 5 }, async (status) => {
      status.countEntry();
      status.setWaiting(true);
      require('node:fs').readFileSync(0);
    }))`;
  const child = spawn(process.execPath, ['--import', 'tsx', '--eval', program]);
  let err = '';
  for await (const chunk of child.stderr) if ((err += String(chunk)).includes('waiting')) break;
  expect(err).toMatch(/^after \d+ s: 1 entry read; waiting for input$/m);
  child.stdin.end();
  await once(child, 'exit');
});

test.each([
  ['large work', true, 0],
  ['small work whose search turns out long', false, 100_000_000],
])('prints lines while the thread is blocked, and stops when it finishes: %s', async (_, isLarge, steps) => {
  // The work blocks until standard input is closed, which happens only after a line has come.
  const program = `Promise.all(${JSON.stringify([MODULE, SEARCH])}.map((url) => import(url))).then(([lines, search]) =>
    lines.withProgressLines({ text: 'busy', isLarge: ${isLarge}, intervalMillis: 5 }, async () => {
      search.noteSearchSteps(${steps});
      require('node:fs').readFileSync(0);
    }))`;
  const child = spawn(process.execPath, ['--import', 'tsx', '--eval', program]);
  expect(String(await once(child.stderr, 'data'))).toMatch(/^after \d+ s: busy\n/);
  child.stdin.end();
  expect(await once(child, 'exit')).toEqual([0, null]);
});
