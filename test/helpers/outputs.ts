import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finished } from './run-built-cli.ts';

/** All that a command has printed, and the contents of all files in its folder of results. */
export function allOutputOf({ out, err }: Finished, folder: string): string {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return [out, err, ...files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'))].join('\n');
}
