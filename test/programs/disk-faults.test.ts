import { beforeEach, describe, expect, test } from 'vitest';
import type { Fault } from '../../src/nemesis/faults/catalogue.ts';
import { BOOT_MS, runScripts } from '../helpers/file-scripts.ts';
import { requireHosts } from '../helpers/programs.ts';
import { during } from '../helpers/service-run.ts';

/** Ends after two seconds. Faults begin after one. */
const SETUP = 'mkdir d; write d/a 0 oo; sync d/a; sync d; sync .; chdir d; sleep 2';
const fault = (kind: Fault['kind'], toMs: number, fields = {}): Fault =>
  ({ kind, targets: ['db'], ...during(1_000, toMs), ...fields }) as Fault;

describe.each(['node', 'command'] as const)('%s', (host) => {
  beforeEach((context) => void (host === 'node' || requireHosts(context, '/usr/bin/python3')));
  const linesOf = async (script: string, one: Fault, seed = 1): Promise<readonly string[]> =>
    (await runScripts(host, [`${SETUP}; ${script}`, 'show d'], { faults: [one], seed })).lines;

  test('a crash can fall between any two operations, and keeps the earlier ones', async () => {
    const states = new Set<string>();
    for (let fileOperation = 1; fileOperation <= 7; fileOperation++) {
      const crash = fault('crash', 0, { ...during(2_200, BOOT_MS), fileOperation });
      states.add((await linesOf('truncate a 0; write a 0 x; write b 0 y; rename b a; print done', crash)).join());
    }
    expect([...states]).toEqual(['(a=)', '(a=x)', '(a=x b=)', '(a=x b=y)', '(a=y)']);
  });

  test('a failed sync leaves its data readable, and is reported once to each descriptor that wrote', async () => {
    const script = 'open a 1; open a 2; write 1 0 x; write 2 2 y; sync 1; sync 1; dsync a 1 z; show a; sync 2; sync 2';
    expect(await linesOf(script, fault('sync-error', 2 * BOOT_MS))).toEqual([
      'sync: EIO',
      'dsync: EIO',
      'xzy',
      'sync: EIO',
    ]);
  });

  test('one sync can fail alone, and frequent syncs do not hide a rare one', async () => {
    const script = 'dsync a 0 x; dsync a 0 y; dsync a 0 z; write b 0 x; sync b; dsync b 0 y; dsync a 0 x';
    expect(await linesOf(script, fault('sync-error', 2 * BOOT_MS, { onlySync: 2 }))).toEqual(['sync: EIO']);
  });

  test.each([
    ['bit-rot', /^\(a=(\?o|o\?|\?\?)\)$/],
    ['truncated-file', /^\(a=o?\??\)$/],
    ['misdirected-write', /^\(a=(0o|o0)\)$/],
    ['disk-loss', /^show: ENOENT$/],
  ] as const)('%s damages a synced file', async (kind, state) => {
    expect(await linesOf('', fault(kind, BOOT_MS))).toEqual([expect.stringMatching(state)]);
  });

  test('the history names the lost changes and their missing syncs', async () => {
    const scripts = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => `write ${name} 0 x; sync .; mkdir ${name}2`);
    const { simulation } = await runScripts(host, scripts, { powerMs: 1_000 });
    const lost = simulation.recorder.operations.filter(({ f }) => f === 'lost-changes').map(({ value }) => value);
    const missing = {
      id: expect.stringMatching(/^db \d /),
      positions: [0, 0],
      count: 1,
      state: 'missing',
      ageMicros: expect.closeTo(1_000_000, -5),
    };
    expect(lost).toContainEqual({
      path: expect.stringMatching(/^[a-e]$/),
      changes: ['write of 512 bytes at 0'],
      sync: 'fsync',
      ...missing,
    });
    expect(lost).toContainEqual({
      path: '.',
      changes: [expect.stringMatching(/^create [a-e]2$/)],
      sync: 'folder',
      ...missing,
    });
  });
});

test.for([
  ['sync-error', 'dsync a 0 x', ['(a=xo)', '(a=oo)']],
  ['full-disk', `write b 0 ${'x'.repeat(99)}; unlink b`, ['(a=oo)', 'no restart']],
] as const)('the endings of %s vary with the seed', async ([kind, script, expected]) => {
  const endings = new Set<string>();
  for (let seed = 1; seed <= 12; seed++) {
    const { lines } = await runScripts('node', [`${SETUP}; ${script}`, 'show d'], {
      faults: [fault(kind, BOOT_MS)],
      seed,
    });
    endings.add(lines[1] ?? 'no restart');
  }
  expect(endings).toEqual(new Set(expected));
});

test.for([fault('stalled-disk', 9_000), fault('slow-disk', 9_000, { micros: 5_000_000 })])(
  '$kind delays the sync of a command',
  async (delay, context) => {
    requireHosts(context, '/usr/bin/python3');
    const linesUntil = async (powerMs: number): Promise<readonly string[]> =>
      (
        await runScripts('command', [`${SETUP}; write a 0 x; print written; sync a; print synced`, ''], {
          faults: [delay],
          powerMs,
        })
      ).lines;
    expect([await linesUntil(6_000), await linesUntil(10_000)]).toEqual([['written'], ['written', 'synced']]);
  },
);
