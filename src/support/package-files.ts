// Locates the files of this package. This module is one folder below `src`, and its chunk one folder below `dist`. The
// build keeps the paths of entry points, so the same relative URLs are valid in both.

/** Entry points of processes, worker threads and modules that are loaded by URL, without extension. The build bundles these and the package's exports. */
export const PROGRAMS = {
  command: 'cli/main',
  commandStart: 'cli/start',
  testProcess: 'cli/workers/test-process',
  batchWorker: 'cli/workers/batch-worker',
  partWorker: 'search/parallel-check/part-worker',
  samplerWorker: 'support/endless-loops/sampler-worker',
  determinismJob: 'cli/workers/determinism-process',
} as const;

/** The folder of the running code: `dist` or `src`. */
export const CODE_ROOT: URL = new URL('../', import.meta.url);

interface Manifest {
  readonly version: string;
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
}

/** A file by its path from the root of the package. */
export function packageFile(path: string): URL {
  return new URL(`../${path}`, CODE_ROOT);
}

/** The content of package.json. */
export function readManifest(): Manifest {
  // The playground bundles this file, so it cannot import Node's modules.
  const { readFileSync } = process.getBuiltinModule('node:fs');
  return JSON.parse(readFileSync(packageFile('package.json'), 'utf8')) as Manifest;
}

/** The public entry points without extension, by import specifier: `{ capcheck: 'api/index', … }`. */
export function publicEntries(): Readonly<Record<string, string>> {
  const entries = Object.entries(readManifest().exports).flatMap(([subpath, target]) =>
    typeof target === 'string'
      ? []
      : [[`capcheck${subpath.slice(1)}`, target.default.slice('./dist/'.length, -'.js'.length)] as const],
  );
  return Object.fromEntries(entries);
}

/**
 * Returns the built file for a program or public entry point. Even tests that run from source use the build here, since
 * compiling would add seconds to every process.
 */
export function entryFile(entry: string): URL {
  return packageFile(`dist/${entry}.js`);
}
