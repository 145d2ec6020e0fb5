import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import type { Operation } from '../../src/history/operation.generated.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const NOTES = resolve('test/fixtures/services/notes.ts');

function run(args: string, cwd = temporaryFolder(), env = {}): Promise<Finished> {
  return runBuiltCli(['run', '--no-shrink', NOTES, '--workers', '1', ...args.split(' ')], { cwd, env });
}

/** The history of the last of some seeds, all of which must hold. */
async function historyOf(system: string, args: string, seed: number, env = {}): Promise<readonly Operation[]> {
  const cwd = temporaryFolder();
  expect(await run(`${args} --save`, cwd, env)).toMatchObject({ code: 0 });
  const lines = readFileSync(join(cwd, 'reports/runs', system, `seed-${seed}/history.jsonl`), 'utf8');
  return lines
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Operation);
}

test.each(['server', 'embedded'])(
  'with the engine %s, runs begin after migrations and setup, and do not depend on earlier runs',
  async (engine) => {
    const env = { CAPCHECK_POSTGRES: engine };
    const [alone, afterOthers] = await Promise.all([
      historyOf('notes', '--seed 3', 3, env),
      historyOf('notes', '--seeds 1..3', 3, env),
    ]);
    expect(afterOthers).toEqual(alone);
    expect(alone.find(({ f }) => f === 'setup')).toMatchObject({ time: 0, value: { migrated: 0 } });
  },
);

test('without keepMigrated, each run migrates, and still no operation fails', async () => {
  const history = await historyOf('notes-migrating', '--variant migrating --faults none --seed 1', 1);
  expect(history.find(({ f }) => f === 'setup')).toMatchObject({ time: 0, value: { migrated: 60 } });
  const types = history.flatMap(({ process, type }) => (typeof process === 'number' ? [type] : []));
  expect(new Set(types)).toEqual(new Set(['invoke', 'ok']));
});

test('the preset startup finds a migration that cannot be resumed, and passes one that can', async () => {
  const [unsafe, safe] = await Promise.all([
    run('--variant unsafe --seeds 1..8'),
    run('--faults startup --seeds 1..4'),
  ]);
  expect(unsafe).toMatchObject({ code: 1, out: expect.stringMatching(/recovery violated/) });
  expect(safe.code).toBe(0);
});

test('a setup that fails ends the test', async () => {
  expect(await run('--variant bad-setup')).toMatchObject({
    code: 254,
    err: expect.stringContaining('notes.ts: setup failed: POST http://api:3000/logon returned 401: log in first'),
  });
});
