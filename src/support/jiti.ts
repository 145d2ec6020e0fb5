import { createRequire } from 'node:module';
import type * as Jiti from 'jiti';
import { cached, cacheEntry } from './disk-cache.ts';
import { readManifest } from './package-files.ts';

/** Loads jiti at its first use. An `import` would take three times as long, since Node would scan it for its exports. */
export function createJiti(id: string, options?: Jiti.JitiOptions): Jiti.Jiti {
  // Jiti's default cache may be in the shared temporary folder.
  return (createRequire(import.meta.url)('jiti') as typeof Jiti).createJiti(id, { fsCache: false, ...options });
}

/**
 * Like `createJiti`, but keeps compiled files in our cache. Jiti's own has no checksums.
 *
 * @param kind names the plugins of `options`
 */
export function createCachingJiti(id: string, kind: string, options: Jiti.JitiOptions = {}): Jiti.Jiti {
  const compiler = createJiti(id, options);
  const { version } = readManifest();
  const transform = (file: Jiti.TransformOptions): Jiti.TransformResult => {
    const { filename = '', source, async, ts } = file;
    const entry = cacheEntry(filename, `${kind} ${async} ${ts}`, [version, source]);
    return { code: cached(entry, () => compiler.transform(file)) };
  };
  return createJiti(id, { ...options, transform });
}
