// Caches a program's result until a file that it used changes, as ccache does for a compiler.
import { spawnSync } from 'node:child_process';
import {
  type BigIntStats,
  closeSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { deserialize, serialize } from 'node:v8';
import { constants, deflateSync, inflateSync } from 'node:zlib';
import { attempt } from '../../support/attempt.ts';
import { cacheFolder } from '../../support/build-cache.ts';
import { type CacheEntry, cacheEntryAt, hashOf } from '../../support/disk-cache.ts';
import { hashPackage } from '../../support/hash-package.ts';
import { memoized } from '../../support/memoized.ts';
import { CODE_ROOT } from '../../support/package-files.ts';
import type { PathListener } from '../definition/nodes/node-implementation.ts';

/** Only the most recently used entries are kept. An entry with a database takes a few megabytes. */
const MAX_ENTRIES = 100;
/** These paths change all the time, and each simulated host has its own version of them, so they are not inputs. */
export const VOLATILE: RegExp = /^\/(?:(?:dev|proc|run|sys)(?!\/shm\/)(?:\/.*)?|tmp|var\/tmp)$/;
/** The exit code that we ask `flock` to use on timeout. */
const LOCKED = 99;
const REPORT_ENTRY = /^(?:cases|logs|runs|results\.jsonl.*|shard-.*\.json|.*\.html)$/;
/** File timestamps can lag behind the clock by up to one kernel tick. */
export const KERNEL_TICK_MILLIS = 10;

export type TracedInput = readonly [path: string, isListed: boolean, fingerprint: string];

const ownCode = memoized(() => hashPackage(fileURLToPath(CODE_ROOT)));

/** One cached result. A missing, damaged or concurrently removed entry is just a miss. A result that is not plain data is not cached. */
export class TracedEntry<T> {
  readonly #file: string;
  readonly #entry: CacheEntry;
  #lock: number | undefined;

  /**
   * @param name identifies the entry, which holds only the latest result
   * @param key everything other than files that the result depends on
   */
  constructor(name: readonly string[], key: readonly string[]) {
    this.#file = join(cacheFolder(), 'prepared', hashOf([...name, CODE_ROOT.href]));
    this.#entry = cacheEntryAt(this.#file, [ownCode(), process.version, ...key]);
  }

  /** Returns the cached result, or undefined if there is none or if the key or an input file has changed. */
  read(): T | undefined {
    const known = attempt(
      () => deserialize(inflateSync(this.#entry.read()!)) as { inputs: readonly TracedInput[]; result: T },
    );
    if (known?.inputs.every(([path, isListed, fingerprint]) => fingerprintOf(path, isListed) === fingerprint) !== true)
      return undefined;
    attempt(() => utimesSync(this.#file, new Date(), new Date()));
    return known.result;
  }

  write(result: T, inputs: readonly TracedInput[]): void {
    attempt(() => this.#entry.write(deflateSync(serialize({ inputs, result }), { level: constants.Z_BEST_SPEED })));
    attempt(() => removeOldest(dirname(this.#file)));
  }

  /**
   * Takes a machine-wide lock, so that only one thread computes the result. Returns false if the lock is still taken
   * after a second. The kernel releases the lock if its holder dies. If `flock` isn't installed, this always succeeds.
   */
  tryLock(): boolean {
    const folder = join(cacheFolder(), 'locks');
    mkdirSync(folder, { recursive: true });
    this.#lock ??= openSync(join(folder, basename(this.#file)), 'a');
    const { status } = spawnSync('flock', ['-w', '1', '-E', String(LOCKED), '0'], {
      stdio: [this.#lock, 'ignore', 'ignore'],
    });
    return status !== LOCKED;
  }

  unlock(): void {
    if (this.#lock !== undefined) closeSync(this.#lock);
    this.#lock = undefined;
  }
}

/**
 * Returns the result in a `TracedEntry`, or computes it.
 *
 * @param compute reports the paths that it uses
 * @param onWait called each second while another thread computes the result
 */
export function cachedByFiles<T>(
  name: readonly string[],
  key: readonly string[],
  compute: (onPath: PathListener) => T,
  onWait?: () => void,
): T {
  const entry = new TracedEntry<T>(name, key);
  const known = entry.read();
  if (known !== undefined) return known;
  try {
    while (!entry.tryLock()) onWait?.();
    return entry.read() ?? computeEntry(entry, compute);
  } finally {
    entry.unlock();
  }
}

function computeEntry<T>(entry: TracedEntry<T>, compute: (onPath: PathListener) => T): T {
  const startMillis = Date.now() - KERNEL_TICK_MILLIS;
  const paths = new Map<string, TracedInput>();
  const result = compute((path, isListed) => {
    const wasListed = paths.get(path)?.[1];
    const isNewUse = wasListed === undefined || (isListed && !wasListed);
    // Take the fingerprint immediately, since a file that is deleted later leaves no modification time.
    if (isNewUse && !VOLATILE.test(path)) paths.set(path, [path, isListed, fingerprintOf(path, isListed)]);
  });
  const inputs = [...paths.values()];
  // Don't cache if a file changed in the meantime, since the program may have read either version.
  if (!inputs.some((input) => hasChangedSince(startMillis, input))) entry.write(result, inputs);
  return result;
}

/**
 * Returns a string that changes when the file or folder does. It includes a file's ctime, because tools can reset the
 * mtime.
 */
export function fingerprintOf(path: string, isListed: boolean): string {
  const status = statusOf(path);
  if (status === undefined)
    return attempt(() => lstatSync(path, { throwIfNoEntry: false }))?.isSymbolicLink() === true
      ? `link to ${readlinkSync(path)}`
      : 'missing';
  if (!status.isDirectory()) return [status.ino, status.size, status.mtimeNs, status.ctimeNs].join();
  return `folder ${status.ino} ${isListed ? hashOf(attempt(() => listingOf(path)) ?? []) : ''}`;
}

/**
 * Lists a folder without capcheck's reports and Python's bytecode. The first run creates these next to the sources,
 * which would otherwise invalidate the cache.
 */
export function listingOf(folder: string): readonly string[] {
  const isReport = (name: string): boolean =>
    name === 'reports' &&
    attempt(() => readdirSync(join(folder, name)).every((entry) => REPORT_ENTRY.test(entry))) === true;
  return readdirSync(folder)
    .filter((name) => name !== '__pycache__' && !isReport(name))
    .sort();
}

function hasChangedSince(millis: number, [path, isListed]: TracedInput): boolean {
  const status = statusOf(path);
  return status !== undefined && (isListed || !status.isDirectory()) && status.ctimeMs >= millis;
}

export function statusOf(path: string): BigIntStats | undefined {
  return attempt(() => statSync(path, { bigint: true, throwIfNoEntry: false }));
}

function removeOldest(folder: string): void {
  const entries = readdirSync(folder).map((name) => ({ name, millis: statSync(join(folder, name)).mtimeMs }));
  for (const { name } of entries.sort((a, b) => b.millis - a.millis).slice(MAX_ENTRIES)) rmSync(join(folder, name));
}
