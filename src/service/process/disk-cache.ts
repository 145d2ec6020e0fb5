import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolderFor, writeAtomically } from '../../support/write-atomically.ts';

/**
 * Caches JSON data about a file of an installed package in `node_modules/.cache`, across real processes. Data about other
 * files is computed each time.
 *
 * @param inputs everything that the result depends on
 */
export function cachedOnDisk<T>(file: string, inputs: readonly string[], compute: () => T): T {
  const installation = /^.*?[\\/]node_modules(?=[\\/])/.exec(file)?.[0];
  if (installation === undefined) return compute();
  const key = createHash('sha256').update(inputs.join('\0')).digest('hex');
  const path = join(installation, '.cache', 'capcheck', `${key}.json`);
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as T;
  } catch {
    const result = compute();
    try {
      makeFolderFor(path);
      writeAtomically(path, JSON.stringify(result));
    } catch {
      // A read-only installation only starts more slowly.
    }
    return result;
  }
}
