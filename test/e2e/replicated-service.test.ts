// The example of docs/tutorials/replicated-service.md, as a user's project. docs-run.test.ts checks its output.
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { withDiffOf } from '../helpers/docs-pages.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const TUTORIAL = readFileSync(join(ROOT, 'docs/tutorials/replicated-service.md'), 'utf8');
const readExample = (name: string) => readFileSync(join(ROOT, 'examples/crdt', name), 'utf8');

test('the tutorial shows the code of the example', () => {
  expect(readExample('tags.ts')).toBe(/^```ts\n(.*?)^```$/ms.exec(TUTORIAL)![1]);
  expect(readExample('server.js')).toContain(/^```js\n(.*?)^```$/ms.exec(TUTORIAL)![1]);
});

test("the default search finds a lost Yjs update, and the tutorial's fix holds", async () => {
  const cwd = temporaryFolder();
  cpSync(join(ROOT, 'examples/crdt'), cwd, { recursive: true });
  writeFileSync(join(cwd, 'package.json'), '{"type":"module"}');
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(ROOT, join(cwd, 'node_modules/capcheck'));
  for (const name of ['ws', 'yjs']) symlinkSync(join(ROOT, 'node_modules', name), join(cwd, 'node_modules', name));
  const capcheck = (command: string) => runBuiltCli(command.split(' '), { cwd });

  const search = await capcheck('run tags.ts --bail --no-shrink --workers 1');
  expect(search).toMatchObject({ code: 1, out: expect.stringContaining('set-full violated') });

  writeFileSync(join(cwd, 'server.js'), withDiffOf(TUTORIAL, readExample('server.js')));
  // A new folder, so that the earlier failure isn't tried again under many timings.
  const seed = Number(/under default, seed (\d+):/.exec(search.out)![1]);
  const rerun = await capcheck(`run tags.ts --seeds ${seed}..${seed + 7} --workers 1 --out fixed`);
  expect(rerun).toMatchObject({ code: 0, out: expect.stringContaining('tags (AP): holds (8 runs') });
});
