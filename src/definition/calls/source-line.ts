import { relative, resolve } from 'node:path';

/** A position in code, relative to a folder. Drops the column: transpiling keeps only lines. */
export function lineOf(source: string, directory: string): string {
  return relative(directory, resolve(directory, source.replace(/(?<=:\d+):\d+$/, ''))).replaceAll('\\', '/');
}
