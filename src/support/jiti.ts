import { createRequire } from 'node:module';
import type * as Jiti from 'jiti';

/** Loads jiti at its first use. An `import` would take three times as long, since Node would scan it for its exports. */
export function createJiti(id: string, options?: Jiti.JitiOptions): Jiti.Jiti {
  // Jiti's default cache may be in the shared temporary folder.
  return (createRequire(import.meta.url)('jiti') as typeof Jiti).createJiti(id, { fsCache: false, ...options });
}
