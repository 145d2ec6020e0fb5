import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { filesBelow } from './files-below.ts';
import { packageFile } from './package-files.ts';

/** Hashes the names and contents of all code below `root`, and the contents of some other files. */
export function hashPackage(root: string, others: readonly string[] = []): string {
  const hash = createHash('sha256');
  const paths = filesBelow(root).filter((path) => /(?<!\.d)\.(js|tsx?)$/.test(path));
  for (const path of paths.sort()) hash.update(path).update(readFileSync(join(root, path)));
  // The C code is compiled at run time, so it is not part of the build.
  const sources = fileURLToPath(packageFile('src'));
  for (const path of filesBelow(sources).sort())
    if (/\.[ch]$/.test(path)) hash.update(readFileSync(join(sources, path)));
  for (const file of others) hash.update(readFileSync(file));
  return hash.digest('hex');
}
