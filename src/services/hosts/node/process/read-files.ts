// The project's files that simulated Node processes have read, whether as modules or as data.
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { labelOf, LOADED_FILE } from '../../../../support/content-label.ts';
import { packageFile } from '../../../../support/package-files.ts';
import { isInstalled } from '../../../support/modules/project.ts';

const OWN_BUILD = fileURLToPath(packageFile('dist'));

/** By path. Modules are read once for each thread, so this covers its earlier runs too. */
const labels = new Map<string, string>();

export function readRealFile(path: string): Buffer {
  const content = readFileSync(path);
  if (!labels.has(path) && !isInstalled(path) && !path.startsWith(OWN_BUILD)) labels.set(path, labelOf(content));
  return content;
}

/** Entries of `Run.environment`. */
export function describeReadFiles(testFile: string): Record<string, string> {
  const base = realpathSync(dirname(testFile));
  return Object.fromEntries([...labels].map(([path, label]) => [LOADED_FILE + relative(base, path), label]));
}
