import { readFileSync } from 'node:fs';
import { UsageError } from './errors.ts';

/**
 * Reads a file that a user may have saved, without its byte order mark.
 *
 * @throws UsageError if it is not UTF-8
 */
export function readText(path: string): string {
  const bytes = readFileSync(path);
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new UsageError(`${path} is not UTF-8; save it in that encoding.`);
  }
}
