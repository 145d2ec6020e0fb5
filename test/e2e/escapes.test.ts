import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const fixture = (path: string) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const TESTS = fixture('fixtures/escapes/tests.ts');

function run(variant: string, args: readonly string[], options: Partial<Parameters<typeof runBuiltCli>[1]> = {}) {
  return runBuiltCli(['run', TESTS, '--variant', variant, '--no-shrink', ...args], {
    cwd: temporaryFolder(),
    ...options,
  });
}

test('ids from Temporal go backwards with the clock', async () => {
  expect(await run('temporal', ['--seeds', '1..5', '--bail', '--workers', '1'])).toMatchObject({
    code: 1,
    out: expect.stringContaining('non-monotonic'),
  });
});

describe('a search repeats one of its plans', () => {
  test('and passes if the runs are the same', async () => {
    expect((await run('uuids', ['--seeds', '1..2', '--workers', '1'])).code).toBe(0);
  });

  test.each(['1', '2'])('and says where two runs of Node code differ, with %s workers', async (workers) => {
    expect(await run('real-randomness', ['--seeds', '1..3', '--workers', workers])).toMatchObject({
      code: 255,
      out: expect.stringContaining('real-randomness: unknown'),
      err: expect.stringMatching(
        /seed 1: the run does not repeat: .* among events 0 to \d+; entry \d+ is .*"generate"/,
      ),
    });
  });

  test('and says where two runs of a model differ', async () => {
    const args = ['run', 'random', '--module', fixture('helpers/leaky-systems.ts'), '--faults', 'none', '--seed', '1'];
    expect(await runBuiltCli(args, { cwd: temporaryFolder() })).toMatchObject({
      code: 255,
      err: expect.stringMatching(/the run does not repeat: .* entry \d+ is .*"random"/),
    });
  });
});

describe('a loop over promises', () => {
  test('ends a program with its line, and is not tried on another engine', async () => {
    expect(await run('promise-loop', ['--seed', '1'])).toMatchObject({
      code: 254,
      err: expect.stringMatching(/endless loop: .*\n +at .*promise-loop\.mjs:6:/),
    });
  });

  test('ends a model with its line', async () => {
    const args = ['run', 'promise-loop', '--module', fixture('fixtures/escapes/model.ts'), '--seed', '1'];
    expect(await runBuiltCli([...args, '--faults', 'none'], { cwd: temporaryFolder() })).toMatchObject({
      code: 255,
      err: expect.stringMatching(/endless loop: .*\n.*model\.ts:5/),
    });
  });
});

test.each(['1', '2'])('Ctrl-C stops a search that is stuck, and reports its runs, with %s workers', async (workers) => {
  const env = { CAPCHECK_MAX_STEP_SECONDS: '100000' };
  const onError = (_: string, interrupt: () => void) => void setTimeout(interrupt, 2_000);
  expect(await run('stuck', ['--seeds', '1..30', '--workers', workers], { env, onError })).toMatchObject({
    code: 130,
    err: expect.stringMatching(/interrupted after \d+ of 30 runs/),
  });
});
