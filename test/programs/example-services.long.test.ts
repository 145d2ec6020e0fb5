// The examples with command(), simulated. Runs depend on the installed programs, so no test relies on one seed.
import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { test } from 'vitest';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { hasRealPostgres } from '../../src/services/stores/postgres/server.ts';
import { requireHosts } from '../helpers/programs.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const EXAMPLES = [
  { file: 'python/charges.ts', tool: 'python3', faults: 'lost-reply', broken: 'exactly-once' },
  { file: 'flask/shop.ts', tool: 'gunicorn', faults: 'pause', broken: 'exactly-once' },
  { file: 'fastapi/points.ts', tool: 'uvicorn', faults: 'lost-reply', broken: 'counter' },
  { file: 'go/tickets.ts', tool: 'go', build: 'build', faults: 'power-loss', broken: 'unique-ids', isShrunk: true },
  { file: 'java/invoices.ts', tool: 'javac', build: 'Invoices.java', faults: 'crash', broken: 'unique-ids' },
  { file: 'worker-threads/receipts.ts', tool: 'node', faults: 'pause', broken: 'unique-ids' },
];

test.for(EXAMPLES)('$file violates $broken, replays, and holds when fixed', async (example, context) => {
  const { file, tool, build, faults, broken, isShrunk } = example;
  const { expect, signal } = context;
  requireHosts(context, tool);
  context.skip(tool === 'gunicorn' && !hasRealPostgres(), 'needs PostgreSQL');
  const cwd = temporaryFolder();
  cpSync(join('examples', dirname(file)), cwd, { recursive: true });
  if (build !== undefined) execFileSync(tool, [build], { cwd });
  const cli = async (line: string, exitCode: number): Promise<unknown> => {
    const { code, out, err } = await runBuiltCli([...line.split(' '), '--module', basename(file), '--json'], {
      cwd,
      signal,
    });
    expect(code, err).toBe(exitCode);
    return JSON.parse(out);
  };

  const run = `run --no-shrink --faults ${faults} --time-limit 5s --workers 1`;
  const { failures } = (await cli(`${run} --seeds 1..30 --bail --guarantee ${broken}`, 1)) as RunDocument;
  const { caseFile, seed } = failures[0]!;
  expect(await cli(`replay ${caseFile}`, 1)).toMatchObject({ isSameRun: true });
  expect(await cli(`${run} --variant fixed --seed ${seed}`, 0)).toMatchObject({ verdict: 'holds' });
  // Shrinking the others takes a minute each.
  if (isShrunk)
    expect(await cli(`shrink ${caseFile} --workers 1`, 1)).toMatchObject({
      after: { faults: expect.toBeOneOf([1, 2]) },
    });
});
