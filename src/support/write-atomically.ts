import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Descriptions of write failures, by system error code. */
const CAUSES: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is exceeded',
  EFBIG: 'the file is too large',
  EIO: 'I/O error',
};

/** A failed write. Unlike the system's errors, it names the file and the cause in words. */
export class WriteError extends Error {
  override readonly name = 'WriteError';

  constructor(path: string, problem: string, cause?: unknown) {
    super(`cannot write ${path}: ${problem}.`, { cause });
  }

  /** Wraps an error in a `WriteError` if the disk rejected a write; returns any other error unchanged. */
  static of(path: string, error: unknown): unknown {
    const problem = causeOfFailure(error);
    return problem === undefined ? error : new WriteError(path, problem, error);
  }
}

/**
 * For writes that cannot go through `writeAtomically`: appends, and paths that may be devices or pipes.
 *
 * @throws WriteError when the disk rejects the write
 */
export function writingTo(path: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    throw WriteError.of(path, error);
  }
}

/** Describes why the disk rejected a write; undefined for any other error. */
export function causeOfFailure(error: unknown): string | undefined {
  return CAUSES[(error as NodeJS.ErrnoException | undefined)?.code ?? ''];
}

/** Creates the folder of a file if it is missing. */
export function makeFolderFor(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
}

/**
 * Writes a file atomically: under a temporary name, then renames it.
 *
 * @throws WriteError when the disk rejects the write
 */
export function writeAtomically(path: string, content: string | Uint8Array): void {
  const partial = `${path}.${process.pid}.partial`;
  try {
    writeFileSync(partial, content);
    renameSync(partial, path);
  } catch (error) {
    rmSync(partial, { force: true });
    throw WriteError.of(path, error);
  }
}
