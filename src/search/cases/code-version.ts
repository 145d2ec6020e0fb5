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

/** Hashes all code below `root`, and `module` with its sources. */
export function hashCode(root: string, module?: string): string {
  return hashPackage(root, module ? [...sourcesOf(module)] : []).slice(0, HASH_LENGTH);
}
