// The checks that find bugs in capcheck's own C: assertions, and the flags of CAPCHECK_CFLAGS.
import { spawnSync } from 'node:child_process';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { buildPreload } from '../../src/services/hosts/linux/build-supervisor.ts';
import { SupervisorSession } from '../../src/services/hosts/linux/session.ts';
import { ClockOffsets } from '../../src/services/live/clocks.ts';
import { requireSupervisor } from '../helpers/programs.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const UBSAN = '-fsanitize=undefined -fsanitize-undefined-trap-on-error';
/** As nanoseconds, this time does not fit into 64 bits. */
const OVERFLOWING_MICROS = 2 ** 62;

beforeEach(requireSupervisor);
afterEach(() => void vi.unstubAllEnvs());

function openSession(): SupervisorSession {
  const session = new SupervisorSession();
  onTestFinished(() => session.close());
  return session;
}

const internalError = (message: RegExp): Error =>
  expect.objectContaining({ name: 'InternalError', message: expect.stringMatching(message) });

test('a failed assertion is an internal error with its file and line', () => {
  const session = openSession();
  session.send({ type: 'step' });
  expect(() => session.flush()).toThrow(internalError(/session\.c:\d+: assertion failed: length == /));
});

test('UBSan makes undefined behavior in the supervisor an internal error', ({ skip }) => {
  skip(!process.env['CAPCHECK_CFLAGS']?.includes(UBSAN), `needs ${UBSAN} in CAPCHECK_CFLAGS`);
  const listener = { onOutput: () => undefined, onReport: () => undefined };
  expect(() => openSession().step(OVERFLOWING_MICROS, 0, listener)).toThrow(internalError(/undefined behavior/));
});

test('UBSan stops a program at undefined behavior in a preloaded library, and is off by default', () => {
  const signalWith = (flags: string | undefined): string | null => {
    vi.stubEnv('CAPCHECK_CFLAGS', flags);
    const cwd = temporaryFolder();
    const clocks = new ClockOffsets(cwd, ['n1']);
    clocks.set('n1', OVERFLOWING_MICROS);
    return spawnSync('date', { cwd, env: clocks.environmentOf('n1') }).signal;
  };
  expect(signalWith(undefined)).toBeNull();
  expect(signalWith(UBSAN)).toBe('SIGILL');
});

test('a cached build is not used with other flags', () => {
  buildPreload();
  vi.stubEnv('CAPCHECK_CFLAGS', '--no-such-flag');
  expect(buildPreload).toThrow(/cc failed.*--no-such-flag/);
});
