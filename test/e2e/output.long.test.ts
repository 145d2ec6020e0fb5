import { spawn } from 'node:child_process';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { BUILT_MAIN } from '../helpers/campaign/built-process.ts';
import { linesOf, readBack } from '../helpers/check-content.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** Runs the built program as `"$@"` in a script, which says where its output goes. */
async function runInShell(
  script: string,
  args: readonly string[],
  cwd = temporaryFolder(),
): Promise<{ readonly code: number | null; readonly out: string; readonly err: string }> {
  const command = ['-c', script, 'bash', process.execPath, BUILT_MAIN, ...args];
  const child = spawn('bash', command, { cwd, env: { ...process.env, NO_COLOR: '1' } });
  let [out, err] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString()));
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  return { code, out, err };
}

/** A folder with a history of this name. */
function folderWith(name: string, content: string): string {
  const folder = temporaryFolder();
  writeFileSync(join(folder, name), content);
  return folder;
}

describe('unwritable output', () => {
  test.each([
    ['a history that holds', readBack, 0],
    ['one that does not', linesOf('0 invoke write 1', '0 ok write 1', '0 invoke read', '0 ok read 2'), 1],
  ])('a closed reader does not change the exit code: %s', async (_, content, code) => {
    const cwd = folderWith('history.jsonl', content);
    const args = ['check', 'history.jsonl', '--spec', 'register'];
    expect(await runInShell('"$@" | true; exit ${PIPESTATUS[0]}', args, cwd)).toEqual({ code, out: '', err: '' });
  });

  test('results that cannot be written are not a verdict', async () => {
    const cwd = folderWith('history.jsonl', readBack);
    expect(await runInShell('"$@" > /dev/full', ['check', 'history.jsonl', '--spec', 'register'], cwd)).toEqual({
      code: 254,
      out: '',
      err: 'capcheck: cannot write to standard output: the disk is full.\n',
    });
  });

  test('a campaign continues after its progress stream is closed', async () => {
    const args = ['campaign', '--no-shrink', 'dynamo', '--faults', 'split-brain', '--seeds', '1..12', '--out', 'kept'];
    const { code, out } = await runInShell('"$@" 2> >(true)', args);
    expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('12 runs') });
  });
});

test("if a case cannot be written, the results and the file's name are still reported", async () => {
  const args = [
    'run',
    '--no-shrink',
    'dynamo',
    '--variant',
    'last-writer-wins',
    '--seeds',
    '1..2',
    '--ops',
    '60',
    '--out',
    'kept',
  ];
  const { code, out, err } = await runInShell('ulimit -f 1; "$@"', args);
  expect(code).toBe(1);
  expect(out).toContain('violated');
  expect(out).toMatch(/^reproduce: npx capcheck replay dynamo --seed \d --variant last-writer-wins /m);
  expect(err).toMatch(/capcheck: cannot write kept\/cases\/dynamo-last-writer-wins-everything-[12]\.json: /);
});

test('a lock or merged results that cannot be written are named, and leave no partial file', async () => {
  const cwd = temporaryFolder();
  const campaign = ['campaign', '--no-shrink', 'dynamo', '--faults', 'none', '--seeds', '1..1', '--ops', '20'];
  await runInShell('"$@"', [...campaign, '--out', 'part'], cwd);
  const locked = await runInShell('ulimit -f 0; "$@"', [...campaign, '--out', 'kept'], cwd);
  expect(locked).toMatchObject({ code: 254, err: expect.stringMatching(/cannot write .*campaign\.jsonl\.lock/) });
  // The limit falls into the last line, so that no later write can fail.
  const merged = await runInShell('ulimit -f 1; "$@"', ['merge', 'part', '--out', 'kept'], cwd);
  expect(merged).toMatchObject({ code: 254, err: expect.stringMatching(/cannot write .*campaign\.jsonl/) });
  expect(readdirSync(join(cwd, 'kept'))).toEqual([]);
});

test.each(['--out kept', '--checker porcupine --visualize page.html'])(
  'a page that cannot be written does not lose the verdict: %s',
  async (flags) => {
    const args = ['check', 'history.jsonl', '--spec', 'register', ...flags.split(' ')];
    expect(await runInShell('ulimit -f 1; "$@"', args, folderWith('history.jsonl', readBack))).toEqual({
      code: 254,
      out: expect.stringContaining('holds'),
      err: expect.stringContaining('cannot write'),
    });
  },
);

test('a file name cannot inject terminal or GitHub commands', async () => {
  const { err } = await runInShell('"$@"', ['check', 'x\u001b[31m\n ::error::forged', '--spec', 'register']);
  expect(err).toBe('capcheck: x\\u001b[31m\n \\u003a:error::forged: no such file\n');
});

test('with colours on, a verdict is coloured, but a file name that looks like one is not', async () => {
  const name = '\u001b[32mholds\u001b[39m';
  const cwd = folderWith(name, linesOf('0 invoke write 1', '0 ok write 1', '0 invoke read', '0 ok read 2'));
  const { out } = await runInShell('env -u NO_COLOR FORCE_COLOR=1 "$@"', ['check', name, '--spec', 'register'], cwd);
  expect(
    out
      .split('\u001b')
      .slice(1)
      .map((rest) => rest.slice(0, 4)),
  ).toEqual(['[31m', '[39m']);
  expect(out).toContain('\u001b[31mviolated\u001b[39m');
});

test('a deleted working directory causes an error, not a hang', async () => {
  const args = ['run', '--no-shrink', 'dynamo', '--variant', 'equal-clocks-concurrent', '--seed', '1', '--ops', '60'];
  const script = 'mkdir gone && cd gone && rmdir ../gone && timeout --signal KILL 600 "$@"';
  const { code, out, err } = await runInShell(script, args);
  expect(out).toMatch(/bounded-siblings violated/);
  expect(err).toMatch(/cannot write to --out "reports"/);
  expect(code).toBe(1);
});
