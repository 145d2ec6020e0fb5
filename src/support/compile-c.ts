import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { cacheEntry } from './disk-cache.ts';
import { packageFile } from './package-files.ts';

/**
 * Compiles and links C files of this package.
 *
 * @param sources paths from the root of the package
 * @param output an absolute path
 * @throws Error if there is no working C compiler
 */
export function compileC(sources: readonly string[], flags: readonly string[], output: string): void {
  const cwd = fileURLToPath(packageFile(''));
  const { error, status, stderr } = spawnSync('cc', ['-o', output, ...sources, ...flags], { cwd, encoding: 'utf8' });
  if (error !== undefined)
    throw new Error('the C compiler cc is not installed (on Debian: apt-get install gcc libc6-dev)');
  if (status !== 0) throw new Error(`cc failed: ${/^.*error.*$/m.exec(stderr)?.[0] ?? stderr.trim()}`);
}

/**
 * Compiles a library for `LD_PRELOAD` that replaces `clock_gettime`, and adds the clocks that derive from it. The output
 * is a copy, since servers may run as a user who cannot read the cache.
 */
export function compileClockLibrary(source: string, output: string): void {
  const sources = [source, 'src/support/derived-clocks.c'];
  const flags = ['-shared', '-fPIC', '-O2', '-ldl'];
  const paths = sources.map((path) => fileURLToPath(packageFile(path)));
  // The compiler prints its version and its target.
  const compiler = String(spawnSync('cc', ['-v']).stderr);
  const entry = cacheEntry(paths[0]!, 'library', [
    compiler,
    ...flags,
    ...paths.map((path) => readFileSync(path, 'utf8')),
  ]);
  const cached = entry.read();
  if (cached !== undefined) return writeFileSync(output, cached, { mode: 0o755 });
  compileC(sources, flags, output);
  entry.write(readFileSync(output));
}
