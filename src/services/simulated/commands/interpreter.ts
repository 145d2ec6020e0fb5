import { closeSync, openSync, readSync } from 'node:fs';

/** Linux reads this much of a script's first line. */
const MAX_LINE_BYTES = 256;

/** The path of a script's interpreter, or the name that it passes to `env`; undefined for any other file. */
export function interpreterOf(path: string): string | undefined {
  const start = Buffer.alloc(MAX_LINE_BYTES);
  const fd = openSync(path, 'r');
  try {
    readSync(fd, start);
  } finally {
    closeSync(fd);
  }
  return /^#! *(?:\S*\/env +(?:-S +)?)?(\S+)/.exec(start.toString())?.[1];
}
