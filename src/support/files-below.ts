import { readdirSync } from 'node:fs';

/** Relative paths with slashes. The option `recursive` is several times slower, since it asks for the status of each file. */
export function filesBelow(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(`${folder}/${entry.name}`).map((path) => `${entry.name}/${path}`) : [entry.name],
  );
}
