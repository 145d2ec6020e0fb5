import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { cacheEntry } from '../../support/disk-cache.ts';
import { packageFile } from '../../support/package-files.ts';

/** The flags of `CAPCHECK_CFLAGS` come last, so that they override ours. */
function withExtraFlags(flags: readonly string[]): string[] {
  return [...flags, ...(process.env['CAPCHECK_CFLAGS']?.match(/\S+/g) ?? [])];
}

/** The inputs of `compileC`, for use as a cache key. `files` must include the headers. */
export function compilerInputs(files: readonly string[], flags: readonly string[]): string[] {
  return [...withExtraFlags(flags), ...files.map((file) => readFileSync(packageFile(file), 'utf8'))];
}

/**
 * Compiles and links C files of this package.
 *
 * @param sources paths from the root of the package
 * @param output an absolute path
 * @throws Error if there is no working C compiler
 */
export function compileC(sources: readonly string[], flags: readonly string[], output: string): void {
  const cwd = fileURLToPath(packageFile(''));
  const args = ['-o', output, ...sources, ...withExtraFlags(flags)];
  const { error, status, stderr } = spawnSync('cc', args, { cwd, encoding: 'utf8' });
  if (error !== undefined)
    throw new Error('the C compiler cc is not installed (on Debian: apt-get install gcc libc6-dev)');
  if (status !== 0) throw new Error(`cc failed: ${/^.*error.*$/m.exec(stderr)?.[0] ?? stderr.trim()}`);
}

/** Compiles a library that replaces `clock_gettime`, and adds the clocks that derive from it. */
export function compileClockLibrary(source: string, output: string, others: readonly string[] = []): void {
  compileLibrary([...others, source, 'src/services/support/derived-clocks.c'], output);
}

/** Compiles a library for `LD_PRELOAD`. The output is a copy, since servers may run as a user who cannot read the cache. */
export function compileLibrary(sources: readonly string[], output: string): void {
  compileCached(sources, ['-shared', '-fPIC', '-O2', '-ldl'], output);
}

/** Like `compileC`, but copies the output from the cache if possible. */
export function compileCached(sources: readonly string[], flags: readonly string[], output: string): void {
  // Include the compiler's version and target in the cache key.
  const compiler = String(spawnSync('cc', ['-v']).stderr);
  const entry = cacheEntry(fileURLToPath(packageFile(sources[0]!)), 'library', [
    compiler,
    ...compilerInputs(sources, flags),
  ]);
  const cached = entry.read();
  if (cached !== undefined) return writeFileSync(output, cached, { mode: 0o755 });
  compileC(sources, flags, output);
  entry.write(readFileSync(output));
}
