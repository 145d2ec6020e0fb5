// Each `fs` function is written once, as a generator of system calls. The blocking form runs them back to back. The
// asynchronous forms submit them to the thread pool one at a time, so other calls and faults can interleave.
import type { Sync } from '../../../files/page-cache.ts';
import { Errno, fileError, hasCode } from './errors.ts';

/** The result of a system call that returns only when some writes are durable. */
export class AfterSync<T> {
  readonly sync: Sync;
  readonly result: T;

  constructor(sync: Sync, result: T) {
    this.sync = sync;
    this.result = result;
  }
}

export type FileStep =
  | { readonly call: () => unknown }
  | { readonly concurrently: readonly Steps<unknown>[] }
  /** A value supplied by the program. It is awaited, except in blocking calls. */
  | { readonly awaited: unknown }
  | { readonly sleepMillis: number };

/**
 * An `fs` operation as a generator. The code before its first `yield` runs synchronously and validates the arguments.
 */
export type Steps<T = void> = Generator<FileStep, T, unknown>;

/** Functions of `fs` by name, with the parameters of their blocking form. */
export type FileOperations = Readonly<Record<string, (...args: unknown[]) => Steps<unknown>>>;

/** One system call. `name` and `paths` are used in its error. */
export function* systemCall<T>(name: string, paths: readonly string[], call: () => T | AfterSync<T>): Steps<T> {
  try {
    return (yield { call }) as T;
  } catch (error) {
    throw error instanceof Errno ? fileError(error.message, name, ...paths) : error;
  }
}

/** The result of some steps, or undefined if they fail with one of these codes. */
export function* ignoring<T>(codes: readonly string[], steps: Steps<T>): Steps<T | undefined> {
  try {
    return yield* steps;
  } catch (error) {
    if (hasCode(error, ...codes)) return undefined;
    throw error;
  }
}
