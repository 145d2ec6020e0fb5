import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdtempSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { cacheFolder } from '../../../support/build-cache.ts';
import { ProgramFailure } from '../engine.ts';

type GoTarget = 'wasip1' | 'native';

const TARGETS = {
  wasip1: {
    extension: '.wasm',
    env: { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' },
    // Goroutines can be preempted only in calls, so locks and atomic operations must not be inlined.
    flags: ['-gcflags=sync=-l', '-gcflags=sync/atomic=-l'],
  },
  native: { extension: process.platform === 'win32' ? '.exe' : '', env: { GOOS: '', GOARCH: '' }, flags: [] },
} as const;

/** Advice for failures of the `go` command, by its output. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/go\.mod file not found|cannot find main module/, 'Run `go mod init node` in that folder.'],
  [/no Go files in|no main packages to build|requires exactly one main package/, 'Pass the folder of a main package.'],
  [/main redeclared in this block/, 'If each file is a program, pass one file.'],
  [/unsupported GOOS\/GOARCH pair/, 'Install Go 1.21 or later.'],
  [/missing go\.sum entry|no required module provides|updates to go\.mod needed/, 'Run `go mod tidy` in that folder.'],
];

/**
 * Builds the main package in a folder or in a single `.go` file, and returns the path of the result in the cache. Equal sources and an equal Go
 * version give equal bytes, in any folder.
 *
 * @throws ProgramFailure with the compiler's output. A package that fails for `wasip1` may still build as `native`.
 */
export function buildGoPackage(path: string, target: GoTarget = 'wasip1'): string {
  const { extension, env, flags } = TARGETS[target];
  const [cwd, source] = statSync(path).isDirectory() ? [path, '.'] : [dirname(path), resolve(path)];
  const key = createHash('sha256').update(resolve(path)).digest('hex').slice(0, 16);
  const cached = join(cacheFolder(), `go-${key}${extension}`);
  // Build in a scratch folder, since other processes may be using the cached file. Starting from a copy of that file
  // lets Go skip linking if it is up to date.
  const scratch = mkdtempSync(`${cached}.`);
  const output = join(scratch, `program${extension}`);
  try {
    if (existsSync(cached)) copyFileSync(cached, output);
    const args = ['build', '-buildmode=exe', '-trimpath', '-buildvcs=false', ...flags, '-o', output, source];
    const result = spawnSync('go', args, { cwd, env: { ...process.env, ...env }, encoding: 'utf8' });
    if (result.error !== undefined)
      throw new ProgramFailure(
        `cannot run \`go\` to build ${path}: ${result.error.message}. ` +
          'Install Go 1.21 or later (https://go.dev/dl), or pass a built program.',
      );
    if (result.status !== 0) throw new ProgramFailure(describeFailure(path, target, result.stderr));
    renameSync(output, cached);
    return cached;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function describeFailure(path: string, target: GoTarget, stderr: string): string {
  const lines = stderr.split('\n').filter((line) => line !== '' && !line.startsWith('go: downloading'));
  const advice = ADVICE.filter(([pattern]) => pattern.test(stderr)).map(([, text]) => text);
  if (target === 'wasip1' && advice.length === 0)
    advice.push('A package that needs cgo or a system call that wasip1 lacks runs only under another engine.');
  const heading = `cannot build the Go package ${path}${target === 'wasip1' ? ' for wasip1' : ''}:`;
  return [heading, ...lines.map((line) => `  ${line}`), ...advice].join('\n');
}
