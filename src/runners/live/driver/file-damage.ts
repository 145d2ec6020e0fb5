import { closeSync, fsyncSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { damageFile, type DataFile } from '../../../simulation/files/damage.ts';
import type { RandomInt, DamageKind } from '../../../simulation/files/disk-files.ts';

/** The path of the damaged file within its disk, and what has happened to it. Undefined if no file had data. */
export type FileDamage = ReturnType<typeof damageFile>;

export interface DamageRequest {
  readonly kind: DamageKind;
  readonly randomInt: RandomInt;
  /** The server never reads these files of its data folder, so damage to them would test nothing. */
  readonly logFiles: readonly string[];
}

/** Durably damages one real file below a folder, among the files that have changed since a time, as the simulation would. */
export async function damageFolder(
  disk: string,
  sinceMillis: number,
  { kind, randomInt, logFiles }: DamageRequest,
): Promise<FileDamage> {
  const files: DataFile[] = [];
  for (const path of [...(await filesIn(join(disk, 'data'))), ...(await filesIn(join(disk, 'changes')))].sort()) {
    if ((await stat(path)).mtimeMs <= sinceMillis || logFiles.some((name) => path === join(disk, 'data', name)))
      continue;
    const bytes = await readFile(path);
    files.push({
      path: relative(disk, path),
      bytes,
      overwrite: (offset, part) =>
        edit(path, (file) => writeSync(file, part, 0, Math.min(part.length, bytes.length - offset), offset)),
      resize: (size) => edit(path, (file) => ftruncateSync(file, size)),
    });
  }
  return damageFile(kind, files, randomInt);
}

/** Follows no symbolic link, since a link may lead to files that are not ours to damage. */
async function filesIn(folder: string): Promise<readonly string[]> {
  const found = (await readdir(folder, { withFileTypes: true })).map(async (entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return filesIn(path);
    return entry.isFile() ? [path] : [];
  });
  return (await Promise.all(found)).flat();
}

function edit(path: string, change: (descriptor: number) => void): void {
  const descriptor = openSync(path, 'r+');
  try {
    change(descriptor);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
