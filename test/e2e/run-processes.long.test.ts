import { expect, test } from 'vitest';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

test('threads or not, the document is the same', async () => {
  const cwd = temporaryFolder();
  const run = (workers: string) =>
    runBuiltCli(['run', 'dynamo', '--seeds', '1..6', '--faults', 'gameday', '--json', '--workers', workers], { cwd });
  const [alone, together] = await Promise.all([run('1'), run('3')]);
  expect(together.out).toBe(alone.out);
});

test('Ctrl-C keeps and reports what was finished: exit 130', async () => {
  const args = ['run', 'dynamo', '--seeds', '1..100000', '--faults', 'everything', '--json', '--workers', '2'];
  const { code, out, err } = await runBuiltCli(args, {
    cwd: temporaryFolder(),
    onError: (text, interrupt) => {
      if (text.includes(' runs, ') && !text.includes('interrupted')) interrupt();
    },
  });
  expect(code).toBe(130);
  const document = JSON.parse(out) as RunDocument;
  const finished = document.results.reduce((sum, { runs }) => sum + runs, 0);
  expect(document).toMatchObject({ verdict: 'unknown', interrupted: true });
  expect(finished).toBeGreaterThan(0);
  expect(err.trim().split('\n').at(-1)).toBe(`capcheck: interrupted after ${finished} of 100000 runs.`);
});
