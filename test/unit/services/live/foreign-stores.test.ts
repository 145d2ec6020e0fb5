import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { hideSockets } from '../../../../src/services/live/foreign-stores.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

/** Returns the path of a file on which `mount` runs this script, with the path as `$3`. */
function socketWithMount(script) {
  const folder = temporaryFolder();
  const path = join(folder, '.s.PGSQL.5432');
  writeFileSync(path, '');
  writeFileSync(join(folder, 'mount'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return path;
}

test('a socket that its server replaces during the mount is hidden', async () => {
  const path = socketWithMount('if [ -s "$3" ]; then echo hidden > "$3"; else echo replaced > "$3"; exit 32; fi');
  await hideSockets([path]);
  expect(readFileSync(path, 'utf8')).toBe('hidden\n');
});

test('a socket that disappears needs no hiding', async () => {
  await expect(hideSockets([socketWithMount('rm "$3"; exit 32')])).resolves.toBeUndefined();
});

test("a socket that can't be hidden is an error", async () => {
  await expect(hideSockets([socketWithMount('echo denied >&2; exit 32')])).rejects.toThrow('denied');
});
