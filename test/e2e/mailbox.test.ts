// Arrays of tests, whose workload retries attempted writes and drains a queue.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { testFile } from '../../src/api/vitest.ts';
import type { Plan } from '../../src/definition/plan.ts';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { paste } from '../helpers/printed-commands.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FILE = fileURLToPath(new URL('../fixtures/services/domain/mailbox.ts', import.meta.url));

// Each test of the array has its own `expect`.
testFile(FILE, { seeds: [1, 1], shrink: false, out: temporaryFolder(afterAll) });

test.each([
  {
    flags: [],
    verdicts: ['mailbox/late-key violated', 'mailbox/correct holds'],
    needed: ['publish', 'retry', 'fetch'],
  },
  { flags: ['--variant', 'slow'], verdicts: ['mailbox/lossy violated'], needed: ['publish', 'fetch'] },
])('$verdicts: the failure shrinks to $needed, and replays', async ({ flags, verdicts, needed }) => {
  const cwd = temporaryFolder();
  const { code, out, err } = await runBuiltCli(
    ['run', FILE, '--seeds', '1..2', '--bail', '--workers', '1', '--json', ...flags],
    { cwd },
  );
  expect(code, err).toBe(1);
  const { tests, failures } = JSON.parse(out) as RunDocument;
  expect(tests.map(({ name, verdict }) => `${name} ${verdict}`)).toEqual(verdicts);
  const { shrunk, reproduce } = failures[0]!;
  const { plan } = JSON.parse(readFileSync(join(cwd, shrunk!.caseFile), 'utf8')) as { plan: Plan };
  expect(new Set(plan.operations.map(({ f }) => f))).toEqual(new Set(needed));
  expect(plan.operations.length).toBeLessThan(10);
  expect(await paste(cwd, reproduce)).toEqual({ code: 1, output: expect.not.stringContaining('differs') });
});
