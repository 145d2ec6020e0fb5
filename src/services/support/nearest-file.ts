import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { memoized } from '../../support/memoized.ts';

/** The path of the file or folder with this name in a folder, or else in the nearest of its ancestors. */
export const nearestFile: (folder: string, name: string) => string | undefined = memoized(
  (folder: string, name: string) => {
    if (existsSync(join(folder, name))) return join(folder, name);
    return folder === dirname(folder) ? undefined : nearestFile(dirname(folder), name);
  },
);
