// Runs .ci/run in a small repository whose steps only log their names.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const STEPS = `
setup_steps=(setup)
real_time_steps=(live)
other_steps=(lint types format e2e)
perform() {
  echo "performed $1"
  [ "$1" != lint ] || echo 'skipped: a corpus'
  [ "$1" != "$BROKEN" ] || { echo "Failed Tests: the diff of $1"; return 1; }
}
`;

function repository() {
  const cwd = temporaryFolder();
  for (const file of ['.ci/run', '.ci/summarize.mjs', '.gitignore']) cpSync(file, join(cwd, file));
  writeFileSync(join(cwd, '.ci/steps'), STEPS);
  execFileSync('git', ['init', '--quiet'], { cwd });
  let output = '';
  const run = (args: readonly string[], BROKEN = '') => {
    const { status, stdout } = spawnSync(join(cwd, '.ci/run'), args, {
      cwd,
      env: { ...process.env, BROKEN },
      encoding: 'utf8',
    });
    output = stdout;
    return { status, performed: stdout.match(/(?<=^performed ).*/gm)?.sort() ?? [] };
  };
  return {
    run,
    lastOutput: () => output,
    timingOf: (step: string) => readFileSync(join(cwd, `.ci/results/default/${step}.timing`), 'utf8'),
  };
}

test.for(['test', 'live', 'types', 'e2e'])('a failure of %s fails the run, and --failed repeats only it', (step) => {
  const { run, timingOf } = repository();
  expect(run([], step)).toEqual({ status: 1, performed: ['e2e', 'format', 'lint', 'live', 'setup', 'test', 'types'] });
  expect(timingOf(step)).toMatch(/FAILED +\d+ s/);
  expect(run(['--failed'])).toEqual({ status: 0, performed: ['setup', step].sort() });
  expect(timingOf('lint')).toMatch(/ok +\d+ s/);
});

test('--failed also runs the selected steps that never started', () => {
  const { run } = repository();
  expect(run(['--only', 'lint,e2e'], 'setup')).toEqual({ status: 1, performed: ['setup'] });
  expect(run(['--failed'])).toEqual({ status: 0, performed: ['e2e', 'lint', 'setup'] });
});

test('the summary repeats what a step has skipped', () => {
  const { run, lastOutput } = repository();
  run(['--only', 'lint']);
  expect(lastOutput()).toMatch(/^lint +ok .*\n {2}skipped: a corpus\ntotal: /m);
});

test('the diff of a failed test is repeated just before the summary', () => {
  const { run, lastOutput } = repository();
  run([], 'test');
  expect(lastOutput()).toMatch(/^Failed Tests: the diff of test\n\nsetup +ok /m);
});

test.for(['--only lnt', '--only', '--failed', '--only lint --failed', '--ful'])('%s does not pass', (args) => {
  expect(repository().run(args.split(' '))).toEqual({ status: 2, performed: [] });
});
