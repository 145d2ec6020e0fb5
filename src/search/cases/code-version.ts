import { createHash } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import type { CodeSource, HasSource } from '../../definition/systems/code-source.ts';
import { hashPackage } from '../../support/hash-package.ts';
import { CODE_ROOT, readManifest } from '../../support/package-files.ts';
import { sourcesOf } from './module-sources.ts';

const HASH_LENGTH = 16;

/** Files are read once for each loaded module, since later changes do not affect the running code. */
const hashes = new Map<CodeSource | undefined, string>();

/**
 * Identifies the running code, as in `0.1.0+a9a82a9502e3398a`. The string consists of the package version and a hash of
 * capcheck's code and the user's sources. If there are programs under test, or flags that change the test, a second
 * hash is appended. Under the same code version, the same request produces the same digest and verdicts.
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

/** Hashes all code below `root`, and `module` with its sources. */
export function hashCode(root: string, module?: string): string {
  return hashPackage(root, module ? [...sourcesOf(module)] : []).slice(0, HASH_LENGTH);
}
