import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { UsageError } from './errors.ts';
import { causeOfFailure } from './write-atomically.ts';

/**
 * Creates a folder and checks, before any run, that files can be written there.
 *
 * @throws UsageError when this fails
 */
export function prepareDirectory(directory: string, flag = '--out'): void {
  const probe = join(directory, `.capcheck-${process.pid}`);
  try {
    makeFolders(resolve(directory));
    writeFileSync(probe, '');
    rmSync(probe);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const reasons: Readonly<Record<string, string>> = {
      EEXIST: 'a file with that name exists',
      ENOTDIR: 'a part of the path is a file',
      EACCES: 'permission denied',
      EPERM: 'permission denied',
      EROFS: 'the file system is read-only',
      ENOENT: 'the directory cannot be created',
    };
    throw new UsageError(
      `cannot write to ${flag} "${directory}": ${reasons[code ?? ''] ?? causeOfFailure(error) ?? String(code)}.`,
    );
  }
}

/**
 * Like `mkdir -p`. Node's recursive `mkdir` never returns on file systems without support for new folders, such as
 * /proc.
 */
function makeFolders(directory: string): void {
  const missing: string[] = [];
  for (let at = directory; !existsSync(at); at = dirname(at)) missing.unshift(at);
  for (const folder of missing)
    try {
      mkdirSync(folder);
    } catch (error) {
      // Another process may have created it meanwhile.
      if (!existsSync(folder)) throw error;
    }
}
