// The rules of docs/reference/disk.md for failed syncs and full disks. `npm run soak -- ext4` compares them with ext4.
import { beforeEach, describe, expect, test } from 'vitest';
import type { Disk } from '../../src/simulation/disk.ts';
import type { Simulation } from '../../src/simulation/simulation.ts';
import { runScripts } from '../helpers/file-scripts.ts';
import { requireHosts } from '../helpers/programs.ts';

const onDisk = (change: (disk: Disk) => unknown) => (simulation: Simulation) =>
  void change(simulation.nodeNamed('db').disk);
const [X, ZEROS] = ['x'.repeat(8), '0'.repeat(8)];

describe.each(['node', 'command'] as const)('%s', (host) => {
  beforeEach((context) => void (host === 'node' || requireHosts(context, '/usr/bin/python3')));
  const ofCommands = <Case>(...cases: Case[]): Case[] => (host === 'command' ? cases : []);

  /** The distinct outputs of a script, and of a reader after a power loss, for many files whose first sync has failed. */
  async function afterFailedSync(script: string): Promise<ReadonlySet<string>> {
    const forAll = (calls: string): string =>
      Array.from({ length: 16 }, (_, i) => calls.replaceAll('@', `f${i}`)).join(';');
    // The periodic write-back comes before the script.
    const first = `sleep 2; ${forAll('write @ 0 x; sync @')}; sleep 40; ${forAll(script)}`;
    const at = {
      1_000: onDisk((disk) => disk.syncErrors.add(() => true)),
      3_000: onDisk((disk) => disk.syncErrors.clear()),
    };
    const { lines } = await runScripts(host, [first, forAll('show @')], {
      at,
      powerMs: 50_000,
      fileSystem: 'safe-append',
    });
    return new Set(lines.filter((line) => line !== 'sync: EIO'));
  }

  test('later syncs skip a failed page, which can become a hole', async () => {
    expect(await afterFailedSync('write @ 8 y; sync @')).toContain(`${ZEROS}y`);
  });

  test('a later write to a failed page saves all of it', async () => {
    expect(await afterFailedSync('write @ 1 y; sync @')).toEqual(new Set(['xy']));
  });

  test.for(['direct', ...ofCommands('evict')])('%s makes a program see what the disk has', async (call, { skip }) => {
    const outputs = await afterFailedSync(`${call} @; show @; dsync @ 0 y`);
    skip(outputs.has('direct: EINVAL'), 'tmpfs has O_DIRECT since Linux 6.6');
    expect(outputs).toContain('0');
  });

  type Case = readonly [setup: string, script: string, output: readonly string[], hasShortWrites?: false];
  test.for<Case>([
    [
      'write a 0 o',
      `write a 1 ${X}${X}; write b 0 y; write a 0 z; unlink a; write b 0 y`,
      ['short write: 15', 'write: ENOSPC'],
    ],
    ['', `write a 0 ${X}${X}; write a 0 y; show a`, ['write: ENOSPC', 'y'], false],
    ['write a 24 o', 'write a 8 x; write a 0 x; write a 9 x', ['write: ENOSPC']],
    ['write a 0 o; truncate a 80', `truncate a 8; write b 0 ${X}${X}`, ['short write: 8']],
    ['', 'mkdir d; mkdir e; rmdir d; mkdir e', ['mkdir: ENOSPC']],
    ...ofCommands<Case>(
      ['write a 0 o; reserve a 0 24', `write a 8 ${X.repeat(4)}`, ['short write: 24']],
      ['write a 0 o; allocate a 0 32', `write a 0 ${X.repeat(4)}`, []],
      ['write a 0 o; reserve a 0 32; truncate a 1', `write a 8 ${X}${X}`, ['short write: 8']],
      [`write a 0 ${X}o`, `punch a 0 8; write b 0 ${X}${X}; write a 0 y`, ['write: ENOSPC']],
      ['write a 0 o', 'allocate a 0 24; show a', ['allocate: ENOSPC', 'o'.padEnd(16, '0')]],
    ),
  ])('with one free page after "%s": %s', async ([setup, script, output, hasShortWrites = true]) => {
    const at = { 1_000: onDisk((disk) => Object.assign(disk, { freePages: 1, hasShortWrites })) };
    expect((await runScripts(host, [`${setup}; sleep 2; ${script}`], { at })).lines).toEqual(output);
  });
});
