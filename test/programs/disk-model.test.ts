// The rules of docs/reference/disk.md. Each case lists every state that they allow after a power loss: all of these
// must occur, and no other.
import * as fc from 'fast-check';
import { beforeEach, describe, expect, test } from 'vitest';
import type { FileSystemName } from '../../src/simulation/disk-files.ts';
import type { Simulation } from '../../src/simulation/simulation.ts';
import { DISK_HOSTS, type DiskHost, runScripts } from '../helpers/file-scripts.ts';
import { requireHosts } from '../helpers/programs.ts';

type Cases = Readonly<Record<string, readonly string[]>>;

/** Each begins in a folder whose only file is `a=oo`. */
const POSIX: Cases = {
  // This comes first, since it saves all earlier names.
  'mkdir d; sync .; rename a d/a; sync d': ['d=(a=oo)'],
  'write a 0 xy': ['a=oo', 'a=xo', 'a=oy', 'a=xy'],
  'write a 0 x; write a 0 y': ['a=oo', 'a=xo', 'a=yo'],
  'write a 0 x; write a 1 y': ['a=oo', 'a=xo', 'a=oy', 'a=xy'],
  'write a 0 x; sync a; write a 1 y': ['a=xo', 'a=xy'],
  'write a 0 x; sync .': ['a=oo', 'a=xo'],
  'write a 2 xy': ['a=oo', 'a=oox', 'a=ooxy', 'a=oo0', 'a=oo00', 'a=oox0', 'a=oo0y'],
  // The synced page is the first of two.
  'write a 8 x; dsync a 0 y': ['a=yo000000', 'a=yo0000000', 'a=yo000000x'],
  'truncate a 1; write a 0 x': ['a=oo', 'a=o', 'a=x', 'a=xo'],
  'write a 0 x; dsync a 8 y': ['a=oo000000y', 'a=xo000000y'],
  'write a 0 x; dsync a 1 y': ['a=xy'],
  'truncate a 0; write a 0 x': ['a=oo', 'a=', 'a=0', 'a=x'],
  'truncate a 1; sync a': ['a=o'],
  'write b 0 x; sync b': ['a=oo', 'a=oo b=x'],
  'write b 0 x; rename b a; sync .': ['a=', 'a=0', 'a=x'],
  'write b 0 x; sync b; rename b a': ['a=oo', 'a=oo b=x', 'a=x'],
  'write b 0 x; sync b; rename b a; sync .': ['a=x'],
  'write b 0 x; sync b; unlink a': ['a=oo', 'a=oo b=x', 'b=x', ''],
  'write a 0 x; unlink a': ['a=oo', 'a=xo', ''],
  'link a b; unlink a': ['a=oo', 'a=oo b=oo', 'b=oo'],
  'mkdir d; write d/b 0 x; sync d/b; sync d': ['a=oo', 'a=oo d=(b=x)'],
};

const ORDERED: Cases = {
  'write b 0 x; sync b': ['a=oo b=x'],
  'write a 2 x': ['a=oo', 'a=oo0', 'a=oox'],
  'write a 0 xy': ['a=oo', 'a=xo', 'a=oy', 'a=xy'],
  'symlink a b; unlink a': ['a=oo', 'a=oo b=@a', 'b=@a'],
};

const SAFE_APPEND: Cases = {
  'write b 0 x; sync b': ['a=oo b=x'],
  'write a 2 xy': ['a=oo', 'a=oox', 'a=ooxy'],
};

/** In each boot, shows the folders of the previous one, and runs each script in a new folder. */
async function losePower(
  host: DiskHost,
  boots: readonly (readonly string[])[],
  fileSystem: FileSystemName = 'posix',
  hasErrors = false,
): Promise<readonly string[]> {
  const scripts = [...boots, []].map((cases, boot) =>
    [
      ...(boots[boot - 1] ?? []).map((_, i) => `show ${boot - 1}-${i}`),
      ...cases.map((_, i) => 'mkdir @; write @/a 0 oo; sync @/a; sync @'.replaceAll('@', `${boot}-${i}`)),
      'sync .',
      ...cases.map((script, i) => `chdir ${boot}-${i}; ${script}; chdir ..`),
    ].join(';'),
  );
  let syncs = 0;
  const failSome = (simulation: Simulation): void =>
    void simulation.nodeNamed('db').disk.syncErrors.add(() => ++syncs % 3 === 0);
  return (await runScripts(host, scripts, { fileSystem, powerMs: 20_000, at: hasErrors ? { 50_000: failSome } : {} }))
    .lines;
}

const repeat = <T>(count: number, item: T): T[] => Array.from({ length: count }, () => item);

describe.each([
  ['posix', POSIX],
  ['ordered', ORDERED],
  ['safe-append', SAFE_APPEND],
] as const)('%s', (fileSystem, cases) => {
  const scripts = Object.keys(cases);

  test('a power loss can leave each allowed state, and no other', async () => {
    const copies = scripts.flatMap((script) => repeat(10, script));
    const lines = await losePower('node', repeat(24, copies), fileSystem);
    for (const script of scripts) {
      const states = lines
        .filter((_, line) => copies[line % copies.length] === script)
        .map((tree) => tree.slice(1, -1));
      expect.soft(new Set(states), script).toEqual(new Set(cases[script]));
    }
  });

  test('a command gets the same states as a Node process', async (context) => {
    requireHosts(context, '/usr/bin/python3');
    const boots = repeat(8, scripts);
    expect(await losePower('command', boots, fileSystem)).toEqual(await losePower('node', boots, fileSystem));
  });
});

describe('on all hosts', () => {
  beforeEach((context) => requireHosts(context, '/usr/bin/python3'));

  test.each([false, true])('random operations leave the same files; with failed syncs: %s', async (hasErrors) => {
    const file = fc.constantFrom('a', 'b', 'c', 'd/a', 'd/b', 'e/a', 'd/e/a');
    const folder = fc.constantFrom('d', 'e', 'd/e');
    const call = fc.oneof(
      fc.tuple(fc.constantFrom('write', 'write', 'dsync'), file, fc.nat(9), fc.stringMatching(/^[p-z]{1,9}$/)),
      fc.tuple(fc.constantFrom('rename', 'rename', 'link'), file, file),
      fc.tuple(fc.constant('truncate'), file, fc.nat(9)),
      fc.tuple(fc.constantFrom('unlink', 'unlink', 'sync', 'symlink /no/file'), file),
      fc.tuple(fc.constantFrom('mkdir', 'mkdir', 'rmdir', 'sync', 'rename d', 'rename e'), folder),
    );
    const script = fc
      .array(call, { minLength: 30, maxLength: 40 })
      .map((calls) => calls.map((words) => words.join(' ')).join(';'));
    const boots = await fc.sample(fc.tuple(script, script, script), { seed: 1, numRuns: 12 });
    const expected = await losePower('node', boots, 'posix', hasErrors);
    for (const host of ['command', 'overlay'] as const)
      expect(await losePower(host, boots, 'posix', hasErrors)).toEqual(expected);
  });

  test.each(DISK_HOSTS)('changes are durable after 30 seconds: %s', async (host) => {
    const scripts = ['mkdir d; write d/a 0 xy', 'write d/b 0 xy', 'rename d/a d/c; write d/b 1 zz', 'show d'];
    expect((await runScripts(host, scripts, { powerMs: 31_000 })).lines).toEqual(['(b=xzz c=xy)']);
  });
});
