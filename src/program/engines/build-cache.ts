import { mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

/** The folder for built programs: `capcheck` in `XDG_CACHE_HOME`, or in `~/.cache`. It is created if necessary. */
export function cacheFolder(): string {
  const folder = resolve(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'capcheck');
  mkdirSync(folder, { recursive: true });
  return folder;
}
