import { chmodSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { cacheFolder } from '../../../src/support/build-cache.ts';
import { importFile } from '../../../src/support/user-code.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

afterEach(() => vi.restoreAllMocks());

/** Creates the cache with a mode, and a module to compile. */
function prepare(mode: number): { cache: string; module: string } {
  const home = temporaryFolder();
  vi.stubEnv('XDG_CACHE_HOME', home);
  const [cache, module] = [join(home, 'capcheck'), join(home, 'answer.ts')];
  mkdirSync(cache);
  chmodSync(cache, mode);
  writeFileSync(module, 'export const answer: number = 42;');
  return { cache, module };
}

test('a compiled test file is kept where only its user can read it', async () => {
  const { cache, module } = prepare(0o755);
  await importFile(module);
  expect(readdirSync(join(cache, 'compiled'))).toHaveLength(1);
  expect(statSync(cache).mode & 0o777).toBe(0o700);
});

test.each([
  [0o770, 0, 'other users can write to the cache'],
  [0o707, 0, 'other users can write to the cache'],
  [0o700, 1, 'belongs to another user'],
])('a cache that others could have changed is not used (%#)', async (mode, uidOffset, message) => {
  const { cache, module } = prepare(mode);
  vi.spyOn(process as { geteuid(): number }, 'geteuid').mockReturnValue(statSync(cache).uid + uidOffset);
  expect(cacheFolder).toThrow(message);
  expect((await importFile(module))['answer']).toBe(42);
  expect(readdirSync(cache)).toEqual([]);
});
