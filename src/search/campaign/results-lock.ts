import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { writingTo } from '../../support/write-atomically.ts';

/** A results file that cannot be read or used. The message has the file, the line, the problem and a remedy. */
export class ResultsFileError extends Error {
  override readonly name = 'ResultsFileError';

  constructor(path: string, problem: string) {
    super(`${path}: ${problem}`);
  }
}

/** The process that holds the lock. */
interface Holder {
  readonly pid: number;
  readonly host: string;
  /** The process's start time, which tells it apart from a later process with the same pid. */
  readonly started?: string | undefined;
}

/**
 * Ensures that only one process writes a results file at a time, using a lock file next to it. A lock left behind by a
 * dead process on the same machine is taken over.
 */
export class ResultsLock {
  readonly #path: string;

  private constructor(path: string) {
    this.#path = path;
  }

  /** @throws ResultsFileError when another process holds the lock */
  static take(resultsPath: string): ResultsLock {
    const path = `${resultsPath}.lock`;
    const own: Holder = { pid: process.pid, host: hostname(), started: startOf(process.pid) };
    const draft = `${path}.${process.pid}`;
    try {
      writingTo(path, () => writeFileSync(draft, JSON.stringify(own)));
      // Create the lock by hard-linking a finished file, so that no other process can see it half written.
      while (!linkIfFree(draft, path)) removeStale(resultsPath, path);
      return new ResultsLock(path);
    } finally {
      rmSync(draft, { force: true });
    }
  }

  release(): void {
    rmSync(this.#path, { force: true });
  }
}

function linkIfFree(draft: string, path: string): boolean {
  try {
    linkSync(draft, path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/**
 * Removes a dead process's lock. Another process may take the lock over at the same time, so the file is first moved
 * aside, and is put back if its content has changed.
 */
function removeStale(resultsPath: string, path: string): void {
  const found = readIfThere(path);
  if (found === undefined) return;
  const holder = parseHolder(found);
  if (holder === undefined || holder.host !== hostname() || isAlive(holder)) {
    const who = holder === undefined ? 'another process' : `process ${holder.pid} on ${holder.host}`;
    throw new ResultsFileError(
      resultsPath,
      `in use by ${who}; wait for it to finish, or use a different --out. If that process no longer exists, remove ${path}.`,
    );
  }
  const aside = `${path}.${process.pid}.stale`;
  if (!renameIfThere(path, aside)) return;
  if (readIfThere(aside) === found) rmSync(aside);
  else renameSync(aside, path);
}

function parseHolder(text: string): Holder | undefined {
  try {
    const { pid, host, started } = JSON.parse(text) as Partial<Holder>;
    return typeof pid === 'number' && typeof host === 'string' ? { pid, host, started } : undefined;
  } catch {
    return undefined;
  }
}

function renameIfThere(path: string, to: string): boolean {
  try {
    renameSync(path, to);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}

function readIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** The start time of a process in clock ticks since boot; undefined if Linux's /proc is unavailable. */
function startOf(pid: number): string | undefined {
  try {
    // The 20th field after the process name, which may contain any character.
    return readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ')[19];
  } catch {
    return undefined;
  }
}

function isAlive({ pid, started }: Holder): boolean {
  if (started !== undefined && started !== (startOf(pid) ?? started)) return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists, but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
