import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** Causes of failed writes, by error code of the system. */
const TROUBLES: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the quota of the disk is used up',
  EFBIG: 'the file may not grow further',
  EIO: 'the disk has failed',
};

/** A failed write. Unlike the system's errors, it names the file and the cause in words. */
export class WriteError extends Error {
  override readonly name = 'WriteError';

  constructor(path: string, trouble: string, cause: unknown) {
    super(`${path} can't be written: ${trouble}.`, { cause });
  }

  /** A `WriteError` for an error that means that the disk refused a write; any other error unchanged. */
  static of(path: string, error: unknown): unknown {
    const trouble = troubleOf(error);
    return trouble === undefined ? error : new WriteError(path, trouble, error);
  }
}

/**
 * For writes that can't go through `writeWhole`: appends, and paths that may be devices or pipes.
 *
 * @throws WriteError when the disk refuses the write
 */
export function writingTo(path: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    throw WriteError.of(path, error);
  }
}

/** The cause of a failed write in words, or undefined if the disk did not refuse it. */
export function troubleOf(error: unknown): string | undefined {
  return TROUBLES[(error as NodeJS.ErrnoException | undefined)?.code ?? ''];
}

/**
 * Creates the folder of a file if it is missing. The path must be absolute: with a relative one, Node 20 never returns if
 * somebody has deleted the working directory.
 */
export function makeFolderFor(path: string): void {
  mkdirSync(dirname(resolve(path)), { recursive: true });
}

/**
 * Writes a file atomically: under a temporary name, then renames it.
 *
 * @throws WriteError when the disk refuses the write
 */
export function writeWhole(path: string, text: string): void {
  const partial = `${path}.${process.pid}.partial`;
  try {
    writeFileSync(partial, text);
    renameSync(partial, path);
  } catch (error) {
    rmSync(partial, { force: true });
    throw WriteError.of(path, error);
  }
}
