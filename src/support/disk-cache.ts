import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import { attempt } from './attempt.ts';
import { optionalCacheFolder } from './build-cache.ts';
import { CODE_ROOT } from './package-files.ts';

export interface CacheEntry {
  /** The bytes that were written for equal inputs, if any. */
  read(): Buffer | undefined;
  write(bytes: Uint8Array): void;
}

export function hashOf(inputs: readonly string[]): string {
  const hash = createHash('sha256');
  for (const input of inputs) hash.update(`${input.length} `).update(input);
  return hash.digest('hex');
}

/**
 * A cache entry for data derived from a file. It holds only the result for the latest inputs, so edits don't grow the
 * cache.
 *
 * @param kind distinguishes a file's entries
 * @param inputs the contents of everything that the result depends on
 */
export function cacheEntry(file: string, kind: string, inputs: readonly string[]): CacheEntry {
  const folder = optionalCacheFolder('compiled');
  if (folder === undefined) return { read: () => undefined, write: () => undefined };
  return cacheEntryAt(join(folder, hashOf([file, kind, CODE_ROOT.href, process.version])), inputs);
}

/** An entry in the given file. It has a checksum, since V8 crashes on damaged code. */
export function cacheEntryAt(path: string, inputs: readonly string[]): CacheEntry {
  const key = hashOf(inputs);
  const headerOf = (bytes: Uint8Array): Buffer => Buffer.from(key + crc32(bytes).toString(16).padStart(8, '0'));
  const { length } = headerOf(Buffer.alloc(0));
  return {
    read() {
      const file = attempt(() => readFileSync(path)) ?? Buffer.alloc(0);
      const bytes = file.subarray(length);
      return headerOf(bytes).equals(file.subarray(0, length)) ? bytes : undefined;
    },
    write(bytes) {
      // Other threads and processes may write the same entry.
      const partial = `${path}.${randomUUID()}`;
      // Without the entry, the next start is only slower.
      attempt(() => {
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(partial, Buffer.concat([headerOf(bytes), bytes]));
        renameSync(partial, path);
      });
      attempt(() => rmSync(partial, { force: true }));
    },
  };
}

/** The data in an entry, which is computed and written first if it is missing. */
export function cached<T>(entry: CacheEntry, compute: () => T): T {
  const bytes = entry.read();
  if (bytes !== undefined) return deserialize(bytes) as T;
  const result = compute();
  entry.write(serialize(result));
  return result;
}
