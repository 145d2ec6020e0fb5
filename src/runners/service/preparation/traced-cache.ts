// Caches results of supervised programs, which depend on the files that those have used, as ccache does for a compiler.
import { type BigIntStats, lstatSync, readdirSync, readlinkSync, rmSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { deserialize, serialize } from 'node:v8';
import { constants, deflateSync, inflateSync } from 'node:zlib';
import type { PathListener } from '../../../definition/nodes/node-implementation.ts';
import { cacheFolder } from '../../../support/build-cache.ts';
import { cacheEntryAt, hashOf } from '../../../support/disk-cache.ts';
import { hashPackage } from '../../../support/hash-package.ts';
import { memoized } from '../../../support/memoized.ts';
import { CODE_ROOT } from '../../../support/package-files.ts';

/** The entries that were used last are kept. One with a database has a few megabytes. */
const MAX_ENTRIES = 100;
/** Each simulated host has its own version of these paths, so those of the machine are not inputs. */
const SIMULATED = /^\/(?:(?:dev|proc|run|sys)(?!\/shm\/)(?:\/.*)?|tmp|var\/tmp)$/;
const REPORT_ENTRY = /^(?:cases|logs|runs|results\.jsonl.*|.*\.html)$/;
/** The times of files lag behind the clock by up to a tick of the kernel. */
const TICK_MILLIS = 10;

type Input = readonly [path: string, isListed: boolean, fingerprint: string];

const ownCode = memoized(() => hashPackage(fileURLToPath(CODE_ROOT)));

/**
 * Returns the cached result, or computes it. A result that is not plain data is not cached.
 *
 * @param name identifies the entry, which holds only the latest result
 * @param key all that the result depends on, except for files
 * @param compute reports the paths that it uses
 */
export function cachedByFiles<T>(
  name: readonly string[],
  key: readonly string[],
  compute: (onPath: PathListener) => T,
): T {
  const folder = join(cacheFolder(), 'prepared');
  const file = join(folder, hashOf([...name, CODE_ROOT.href]));
  const entry = cacheEntryAt(file, [ownCode(), process.version, ...key]);
  const known = attempt(() => deserialize(inflateSync(entry.read()!)) as { inputs: readonly Input[]; result: T });
  if (known?.inputs.every(([path, isListed, fingerprint]) => fingerprintOf(path, isListed) === fingerprint) === true) {
    attempt(() => utimesSync(file, new Date(), new Date()));
    return known.result;
  }

  const startMillis = Date.now() - TICK_MILLIS;
  const paths = new Map<string, Input>();
  const result = compute((path, isListed) => {
    const wasListed = paths.get(path)?.[1];
    const isNewUse = wasListed === undefined || (isListed && !wasListed);
    // The fingerprint is taken at once, since a file that is removed later leaves no time of change.
    if (isNewUse && !SIMULATED.test(path)) paths.set(path, [path, isListed, fingerprintOf(path, isListed)]);
  });
  const inputs = [...paths.values()];
  // The program may have read either version of a file that has changed meanwhile.
  if (inputs.some((input) => hasChangedSince(startMillis, input))) return result;
  attempt(() => entry.write(deflateSync(serialize({ inputs, result }), { level: constants.Z_BEST_SPEED })));
  attempt(() => removeOldest(folder));
  return result;
}

/** The fingerprint of a file includes its ctime, since tools can set the mtime back. */
function fingerprintOf(path: string, isListed: boolean): string {
  const status = statusOf(path);
  if (status === undefined)
    return attempt(() => lstatSync(path, { throwIfNoEntry: false }))?.isSymbolicLink() === true
      ? `link to ${readlinkSync(path)}`
      : 'missing';
  if (!status.isDirectory()) return [status.ino, status.size, status.mtimeNs, status.ctimeNs].join();
  return `folder ${status.ino} ${isListed ? hashOf(attempt(() => listingOf(path)) ?? []) : ''}`;
}

/** Omits capcheck's own report, which appears beside the sources after the first command. */
function listingOf(folder: string): readonly string[] {
  const isReport = (name: string): boolean =>
    name === 'reports' &&
    attempt(() => readdirSync(join(folder, name)).every((entry) => REPORT_ENTRY.test(entry))) === true;
  return readdirSync(folder)
    .filter((name) => !isReport(name))
    .sort();
}

function hasChangedSince(millis: number, [path, isListed]: Input): boolean {
  const status = statusOf(path);
  return status !== undefined && (isListed || !status.isDirectory()) && status.ctimeMs >= millis;
}

function statusOf(path: string): BigIntStats | undefined {
  return attempt(() => statSync(path, { bigint: true, throwIfNoEntry: false }));
}

function removeOldest(folder: string): void {
  const entries = readdirSync(folder).map((name) => ({ name, millis: statSync(join(folder, name)).mtimeMs }));
  for (const { name } of entries.sort((a, b) => b.millis - a.millis).slice(MAX_ENTRIES)) rmSync(join(folder, name));
}

/** An entry that is missing, damaged or removed by another process only costs time. */
function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
