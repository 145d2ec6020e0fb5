import { closeSync, fsyncSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { lstat, readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import type { RandomInt, DamageKind } from '../../../simulation/disk-files.ts';
import { filesBelow } from '../../../support/files-below.ts';
import { damageFile, type DataFile } from '../../hosts/files/damage.ts';

/** The damaged file's path within its disk, and what was done to it. Undefined if no file contained data. */
export type FileDamage = ReturnType<typeof damageFile>;

export interface DamageRequest {
  readonly kind: DamageKind;
  readonly randomInt: RandomInt;
  /** Log files in the data folder. The server never reads them, so damaging them would test nothing. */
  readonly logFiles: readonly string[];
}

/** Durably damages one of the disk's files that changed after `sinceMillis`, in the same way as the simulation. */
export async function damageFolder(
  disk: string,
  sinceMillis: number,
  { kind, randomInt, logFiles }: DamageRequest,
): Promise<FileDamage> {
  const files: DataFile[] = [];
  const paths = ['data', 'changes'].flatMap((folder) =>
    filesBelow(join(disk, folder)).map((name) => join(disk, folder, name)),
  );
  for (const path of paths.sort()) {
    // Symbolic links are not followed, since they may lead to files that we must not damage.
    const status = await lstat(path);
    if (!status.isFile() || status.mtimeMs <= sinceMillis || logFiles.some((name) => path === join(disk, 'data', name)))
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

function edit(path: string, change: (descriptor: number) => void): void {
  const descriptor = openSync(path, 'r+');
  try {
    change(descriptor);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
