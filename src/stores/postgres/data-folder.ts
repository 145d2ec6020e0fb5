import { chownSync, copyFileSync, mkdirSync, readdirSync, rmSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';

/** Marks the files that have not been written since they were copied. */
const UNCHANGED = 0;

/** Makes `copy` equal to `original`, with the given owner. A run changes few of the files, and only those are copied again. */
export function restoreFolder(
  original: string,
  copy: string,
  { uid, gid }: { uid: number; gid: number } = statSync(original),
): void {
  const { mode } = statSync(original);
  if (mkdirSync(copy, { mode, recursive: true }) !== undefined) chownSync(copy, uid, gid);
  const added = new Set(readdirSync(copy));
  for (const entry of readdirSync(original, { withFileTypes: true })) {
    const from = join(original, entry.name);
    const to = join(copy, entry.name);
    const exists = added.delete(entry.name);
    if (entry.isDirectory()) restoreFolder(from, to, { uid, gid });
    else if (!exists || statSync(to).mtimeMs !== UNCHANGED) {
      copyFileSync(from, to);
      chownSync(to, uid, gid);
      utimesSync(to, UNCHANGED, UNCHANGED);
    }
  }
  for (const name of added) rmSync(join(copy, name), { recursive: true });
}
