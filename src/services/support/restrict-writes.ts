// Keeps real processes from changing the user's files on a machine without mount namespaces.
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../support/attempt.ts';
import { cacheFolder } from '../../support/build-cache.ts';
import { compileCached } from './compile-c.ts';

/** As for /tmp, since a server may run as `nobody`. */
const SHARED_MODE = 0o1777;

export interface Restriction {
  /** The command prefix that makes all else read-only. Empty without Landlock or a C compiler. */
  readonly prefix: readonly string[];
  /** Leads programs to folders that they may write. */
  readonly env: { readonly HOME: string; readonly TMPDIR: string };
}

/**
 * Confines the writes of programs to an empty temporary folder, which also becomes their home folder.
 *
 * @param kept further folders that stay writable, as capcheck's cache does
 */
export function restrictWrites(folder: string, kept: readonly string[] = []): Restriction {
  const home = join(folder, 'home');
  mkdirSync(home);
  for (const path of [folder, home]) chmodSync(path, SHARED_MODE);
  const program = join(folder, 'restrict-writes');
  const writable = [folder, ...kept, attempt(cacheFolder) ?? [], '/dev', '/proc'].flat().filter(existsSync);
  const args = [...writable, '--'];
  attempt(() => compileCached(['src/services/support/restrict-writes.c'], ['-O2'], program));
  const isAvailable = spawnSync(program, [...args, '/bin/sh', '-c', ':']).status === 0;
  return { prefix: isAvailable ? [program, ...args] : [], env: { HOME: home, TMPDIR: folder } };
}
