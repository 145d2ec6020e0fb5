import { relative, resolve } from 'node:path';

/**
 * Formats a source location as `file:line`, relative to `directory`. The column is dropped, because transpiling
 * preserves only line numbers.
 */
export function lineOf(source: string, directory: string): string {
  return relative(directory, resolve(directory, source.replace(/(?<=:\d+):\d+$/, ''))).replaceAll('\\', '/');
}
