import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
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
 * Compiles a library for `LD_PRELOAD` that replaces `clock_gettime`, and adds the clocks that derive from it. It is not
 * cached, since servers may run as a user who cannot read the cache.
 */
export function compileClockLibrary(source: string, output: string): void {
  compileC([source, 'src/support/derived-clocks.c'], ['-shared', '-fPIC', '-O2', '-ldl'], output);
}
