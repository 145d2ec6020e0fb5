import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { hasProgram } from '../../src/services/support/machine.ts';
import { runCliHere } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FOLDER = fileURLToPath(new URL('../../examples/go-race', import.meta.url));

test("Go's race detector fails the racy example, but not the fixed one", async (context) => {
  context.skip(!hasProgram('go'), 'go is not installed');
  execFileSync('go', ['build', '-race', '-buildvcs=false'], { cwd: FOLDER });
  const run = (variant: string) =>
    runCliHere('live', `${FOLDER}/hits.ts`, '--variant', variant, '--out', temporaryFolder());
  const { code, out } = await run('buggy');
  for (const text of ['WARNING: DATA RACE', 'main.total()', 'main.countHit()']) expect(out).toContain(text);
  expect(code).toBe(1);
  expect(await run('fixed')).toMatchObject({ code: 0 });
});
