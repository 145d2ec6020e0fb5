import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

test('a missing sync is found, and the printed commands lead to its cause: only a power loss loses writes', async () => {
  const cwd = temporaryFolder();
  const code = readFileSync(new URL('../../examples/quorum-register.ts', import.meta.url), 'utf8');
  writeFileSync(join(cwd, 'unsynced.ts'), code.replace('yield* host.sync();', ''));
  const capcheck = (line: string) => runBuiltCli(line.split(' '), { cwd });
  const follow = (out: string, command: string, more = '') =>
    capcheck(`${new RegExp(`npx capcheck (${command} .*)`).exec(out)?.[1]}${more}`);
  const found = await capcheck('run --no-shrink --module unsynced.ts --faults power-flicker --seeds 1..20 --workers 1');
  const replayed = await follow(found.out, 'replay', ' --history run.jsonl');
  expect(replayed.code).toBe(1);
  expect((await follow(replayed.out, 'shrink', ' --workers 2')).out).toContain('triggered by a power loss');
  expect((await capcheck('check run.jsonl --claim quorum-register --module unsynced.ts')).code).toBe(1);
  expect((await capcheck('report reports --module unsynced.ts')).code).toBe(0);
});
