// Compiling the shared script, and then each function at its first call, takes longer than a short check. So V8's
// compiled code is saved after such a check, and later commands start from it.
import { mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { attempt } from '../support/attempt.ts';
import { optionalCacheFolder } from '../support/build-cache.ts';
import { SHARED_SCRIPT } from '../support/package-files.ts';
import { writeAtomically } from '../support/write-atomically.ts';

/**
 * Runs the shared script, and registers it as a loaded module. Returns a function that saves its compiled code, unless
 * that came from the cache.
 */
export function loadSharedScript(): () => void {
  const path = fileURLToPath(SHARED_SCRIPT);
  const folder = optionalCacheFolder('compiled');
  if (folder === undefined) return () => undefined;

  // The tag stands for V8's version and flags. V8 itself would notice a changed source only by its length.
  const tag = cachedDataVersionTag();
  const { ino, ctimeMs } = statSync(path);
  const cacheFile = join(folder, `${tag}-${ino}-${ctimeMs}`);
  const cachedData = attempt(() => readFileSync(cacheFile));

  // The function begins on a line of its own, so that positions match the source map.
  const source = `(function (module, require, __filename) {\n${readFileSync(path, 'utf8')}\n})`;
  const script = new Script(source, { filename: path, lineOffset: -1, cachedData });
  const require = createRequire(path);
  const module = Object.assign(new Module(path), { filename: path, loaded: true });
  (script.runInThisContext() as (...parameters: unknown[]) => void)(module, require, path);
  require.cache[path] = module;

  return () => {
    const isCached = cachedData !== undefined && script.cachedDataRejected !== true;
    // After a long check, V8 has other flags than at the next start, and would reject the code.
    if (isCached || cachedDataVersionTag() !== tag) return;
    attempt(() => {
      // Keep one file, since every build would add another.
      rmSync(folder, { recursive: true, force: true });
      mkdirSync(folder);
      writeAtomically(cacheFile, script.createCachedData());
    });
  };
}
