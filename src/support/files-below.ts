import { readdirSync } from 'node:fs';

/** Lists files as relative paths with slashes. The `recursive` option is several times slower: it stats every file. */
export function filesBelow(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(`${folder}/${entry.name}`).map((path) => `${entry.name}/${path}`) : [entry.name],
  );
}
