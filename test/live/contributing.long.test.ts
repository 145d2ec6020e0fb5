// Follows the worked examples of docs/internals in a copy of the checkout.
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const NOT_COPIED = ['.git', 'node_modules', 'dist', 'site', 'reports'];

function copyCheckout(): string {
  const cwd = temporaryFolder();
  chmodSync(cwd, 0o755);
  for (const name of readdirSync('.'))
    if (!NOT_COPIED.includes(name)) cpSync(name, join(cwd, name), { recursive: true });
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  return cwd;
}

/** Adds the lines of each hunk at its context. A reader may have done so already. */
function applyDiff(text: string, diff: string): string {
  return diff.split('@@\n').reduce((current, hunk) => {
    const before = hunk.replaceAll(/^\+.*\n|^ /gm, '');
    const after = hunk.replaceAll(/^[+ ]/gm, '');
    expect(current).toContain(before);
    return current.includes(after) ? current : current.replace(before, () => after);
  }, text);
}

test.for(['checker', 'store'])('the example of a %s leads to passing tests', (subject, { skip }) => {
  skip(subject === 'store' && !existsSync('/usr/bin/memcached'), 'needs memcached');
  const section = readFileSync(`docs/internals/adding-a-${subject}.md`, 'utf8');
  const cwd = copyCheckout();
  for (const [, language, name, content] of section.matchAll(/^```(ts|diff)\n\S+ (\S+)\n(.*?)^```$/gms)) {
    const path = join(cwd, name!);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, language === 'ts' ? content! : applyDiff(readFileSync(path, 'utf8'), content!));
  }
  const [, script] = /^```sh\n(.*?)^```$/ms.exec(section)!;
  const { status, stdout, stderr } = spawnSync('sh', ['-ec', script!], { cwd, encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/Tests +\d+ passed/);
});
