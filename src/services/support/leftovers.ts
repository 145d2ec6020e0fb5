// Real files that a host has changed in its own view of them. They are usually data from a manual start, with which even
// a correct server fails.
import { lstatSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { attempt } from '../../support/attempt.ts';

const CACHE = /\/(?:\.cache|__pycache__|cache\/bootsnap|node-compile-cache)\//;
const MAX_NAMED = 3;

/** Whether a path that a host has changed has contents on this machine. */
export function isLeftover(path: string): boolean {
  const status = CACHE.test(path) ? undefined : attempt(() => lstatSync(path));
  return status?.isFile() === true && status.size > 0;
}

/** The leftovers among the files of a layer or a copy of the folder `real`, as paths within it. */
export function findLeftovers(changed: string, real: string, sinceMillis: number): readonly string[] {
  const entries = attempt(() => readdirSync(changed, { recursive: true, withFileTypes: true })) ?? [];
  return entries
    .map(({ parentPath, name }) => relative(changed, join(parentPath, name)))
    .filter((path) => isLeftover(join(real, path)))
    .filter((path) => (attempt(() => lstatSync(join(changed, path)).mtimeMs) ?? 0) >= sinceMillis);
}

/** The note on a run's leftovers, if it has any. */
export function describeLeftovers(paths: readonly string[]): readonly string[] {
  const sorted = [...new Set(paths)].sort();
  if (sorted.length === 0) return [];
  const others = sorted.length > MAX_NAMED ? ` and ${sorted.length - MAX_NAMED} more` : '';
  return [
    `The servers began with the real contents of ${sorted.slice(0, MAX_NAMED).join(', ')}${others}, and changed their copy. If that is data from an earlier start, delete it, or keep data in $CAPCHECK_DATA.`,
  ];
}
