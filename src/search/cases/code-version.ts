import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CodeSource, HasSource } from '../../definition/systems/code-source.ts';
import { CODE_ROOT, packageFile, readManifest } from '../../support/package-files.ts';
import { sourcesOf } from './module-sources.ts';

const HASH_LENGTH = 16;

/** Files are read once for each loaded module, since later changes do not affect the running code. */
const hashes = new Map<CodeSource | undefined, string>();

/**
 * Version of the running code, such as `0.1.0+a9a82a9502e3398a`: the package's version, and a hash of its code and of
 * the user's module with its sources. A hash of the programs under test and of the flags that change the test follows,
 * if there are any. Equal requests under equal versions have equal digests and verdicts.
 */
export function codeVersion({ source }: HasSource): string {
  const { module, codeHashes = [], options = {} } = source ?? {};
  const key = module === undefined ? undefined : source;
  const version = hashes.get(key) ?? `${readManifest().version}+${hashCode(fileURLToPath(CODE_ROOT), module)}`;
  hashes.set(key, version);
  const identity = [...codeHashes, ...Object.entries(options)];
  if (identity.length === 0) return version;
  return `${version}.${createHash('sha256').update(JSON.stringify(identity)).digest('hex').slice(0, HASH_LENGTH)}`;
}

/** A code version without the hash of programs and flags. */
export function withoutTestIdentity(version: string): string {
  return version.replace(/(\+\w+)\.\w+$/, '$1');
}

/** Hashes the names and contents of all code below `root`, and the contents of `module` and its sources. */
export function hashCode(root: string, module?: string): string {
  const hash = createHash('sha256');
  const paths = filesBelow(root).filter((path) => /(?<!\.d)\.(js|tsx?)$/.test(path));
  for (const path of paths.sort()) hash.update(path).update(readFileSync(join(root, path)));
  // The C code is compiled at run time, so it is not part of the build.
  const sources = fileURLToPath(packageFile('src'));
  for (const path of filesBelow(sources).sort())
    if (/\.[ch]$/.test(path)) hash.update(readFileSync(join(sources, path)));
  for (const file of module ? sourcesOf(module) : []) hash.update(readFileSync(file));
  return hash.digest('hex').slice(0, HASH_LENGTH);
}

/** Relative paths with slashes. The option `recursive` is several times slower, since it asks for the status of each file. */
function filesBelow(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(join(folder, entry.name)).map((path) => `${entry.name}/${path}`) : [entry.name],
  );
}
