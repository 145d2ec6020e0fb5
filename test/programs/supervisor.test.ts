import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openSupervisorEngine } from '../../src/services/maelstrom/engines/supervisor-engine.ts';
import { requireSupervisor } from '../helpers/programs.ts';
import { START_WALL_SECONDS, SteppedProcess } from '../helpers/stepped-process.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const CALLS = join(temporaryFolder(afterAll), 'calls');

beforeEach((context) => {
  requireSupervisor(context);
  if (!existsSync(CALLS)) execFileSync('cc', ['-w', '-pthread', '-o', CALLS, 'test/fixtures/programs/calls.c']);
});

function scenario(name: string, seed = 1): SteppedProcess {
  return new SteppedProcess(openSupervisorEngine({ path: CALLS, args: [name] }), seed).run();
}

function shell(script: string): SteppedProcess {
  return new SteppedProcess(openSupervisorEngine({ path: '/bin/sh', args: ['-c', script] })).run();
}

const linesOf = ({ stdout }: SteppedProcess): string[] => stdout.trimEnd().split('\n');

describe('virtual time', () => {
  test('sleeps and timeouts', () => {
    expect(linesOf(scenario('waits'))).toEqual([
      `wall ${START_WALL_SECONDS}`,
      'sleep 3600000',
      'poll 3600100, events 0',
      'select 3600120, set 0',
      'condition 3602000',
    ]);
  });

  test('timer descriptors', () => {
    expect(linesOf(scenario('timerfd'))).toEqual(['first 5000', 'expirations 3', 'next 8000']);
  });

  test('passes for a thread that polls', () => {
    expect(linesOf(scenario('polling'))).toEqual(['2000']);
  });

  test('passes for a loop of calls that waits for a sleeping process', () => {
    expect(shell('(sleep 0.01; : > flag) & until [ -r flag ]; do :; done').exit).toBe(0);
  });
});

describe('the seed', () => {
  test('decides random bytes and ids; addresses and counters repeat', () => {
    const [first, other] = [scenario('entropy', 1), scenario('entropy', 2)];
    vi.stubEnv('npm_lifecycle_event', 'another launcher');
    vi.stubEnv('TZ', 'America/Argentina/Buenos_Aires');
    expect(scenario('entropy', 1).stdout).toBe(first.stdout);
    const [values, otherValues] = [first, other].map((process) => linesOf(process)[0]!.split(' '));
    expect(values).toHaveLength(5);
    expect(values!.filter((value) => otherValues!.includes(value))).toEqual([]);
  });

  test('decides the order of threads, which outlive the main thread', () => {
    const orders = (): string[] => [1, 2, 3, 4, 5].map((seed) => scenario('threads', seed).stdout);
    const first = orders();
    expect(first.map((order) => order.length)).toEqual([30, 30, 30, 30, 30]);
    expect(new Set(first).size).toBe(5);
    expect(orders()).toEqual(first);
  });
});

describe('child processes', () => {
  test('signals reach no process outside the program', () => {
    expect(shell(`kill -0 ${process.pid} || kill -ABRT $$`).exit).toBe('SIGABRT');
  });

  test('a wrapper with substitutions, a pipeline and background jobs', () => {
    const process = shell('(sleep 60; echo late) & echo "$(echo early)" | cat; wait; cat');
    expect(process.step('input\n').stdout).toBe('early\nlate\ninput\n');
    expect(Math.round(process.elapsedMicros / 1e6)).toBe(60);
  });

  test('the end of the first process ends the program', () => {
    expect(shell('sleep 60 & echo bye >&2; exit 3')).toMatchObject({ stderr: 'bye\n', exit: 3, elapsedMicros: 0 });
  });
});

test('input and output larger than a pipe arrive in one step, with their characters intact', () => {
  const line = `${'é€'.repeat(600_000)}\n`;
  expect(shell('cat | cat').step(line).stdout === line).toBe(true);
});

test('the network is unavailable, and the step says so', () => {
  expect(scenario('network')).toMatchObject({ stdout: '-1\n', limits: ['no-network'] });
});

describe('failures', () => {
  afterEach(() => void vi.unstubAllEnvs());

  test('an endless loop', () => {
    vi.stubEnv('CAPCHECK_MAX_STEP_SECONDS', '0.1');
    expect(() => scenario('loop')).toThrow(
      expect.objectContaining({
        message: expect.stringMatching(/used 0.1 s of CPU time.*CAPCHECK_MAX_STEP_SECONDS/),
        stderr: 'looping\n',
      }),
    );
  });

  test('an endless loop that reads the clock, as one that collects garbage does', () => {
    vi.stubEnv('CAPCHECK_MAX_STEP_SECONDS', '0.1');
    expect(() => scenario('collecting')).toThrow('used 0.1 s of CPU time');
  });

  test('a spin that no other thread ends', () => {
    expect(() => scenario('spin')).toThrow('has spun for 10 s');
  });

  test('a call that blocks in the kernel', () => {
    vi.stubEnv('CAPCHECK_MAX_STEP_SECONDS', '2');
    expect(() => scenario('fifo')).toThrow('blocked in system call 257');
  });

  test('endless output', () => {
    expect(() => shell('exec yes')).toThrow('wrote more than 64 MiB');
  });

  test('too many processes', () => {
    expect(() => shell('for i in $(seq 260); do sleep 1 & done; wait')).toThrow('more than 256 processes');
  });

  test('a file that cannot be executed', () => {
    const process = new SteppedProcess(openSupervisorEngine({ path: '/dev/null', args: [] }));
    expect(() => process.step()).toThrow('cannot start /dev/null: Permission denied');
  });
});
