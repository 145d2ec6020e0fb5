// The example of docs/tutorials/your-own-raft.md, as a user's project.
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const TUTORIAL = readFileSync(join(ROOT, 'docs/tutorials/your-own-raft.md'), 'utf8');

test("the default search finds Figure 8 in async code, the case replays, and the tutorial's fix holds", async () => {
  const cwd = temporaryFolder();
  cpSync(join(ROOT, 'examples/async-raft'), cwd, { recursive: true });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(ROOT, join(cwd, 'node_modules/capcheck'));
  const capcheck = (command: string) => runBuiltCli(command.split(' '), { cwd });

  // About one run in ten fails, so no change of the seeds makes a whole search miss the bug.
  const search = await capcheck('run test.ts --bail --no-shrink --workers 1');
  expect(search).toMatchObject({ code: 1, out: expect.stringContaining('invariants violated') });

  const replay = await capcheck(/^reproduce: npx capcheck (.*)$/m.exec(search.out)![1]!);
  expect(replay).toMatchObject({ code: 1, out: expect.stringContaining('identical to the previous run') });

  const [, buggy, fixed] = /^```diff\n-(.*)\n\+(.*)$/m.exec(TUTORIAL)!;
  const source = readFileSync(join(cwd, 'raft.ts'), 'utf8');
  expect(source).toContain(buggy);
  writeFileSync(join(cwd, 'raft.ts'), source.replace(buggy!, fixed!));
  // A new folder, so that the earlier failure isn't tried again under many timings.
  const seed = Number(/under default, seed (\d+):/.exec(search.out)![1]);
  expect(TUTORIAL, 'the run that the tutorial describes').toContain(`under default, seed ${seed}:`);
  const rerun = await capcheck(`run test.ts --seeds ${seed}..${seed + 3} --workers 1 --out fixed`);
  expect(rerun).toMatchObject({ code: 0, out: expect.stringContaining('my-raft: holds (4 runs') });
});
