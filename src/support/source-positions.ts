// Translates positions in running code into lines of source files. The playground runs this in a browser, so it cannot
// import modules of Node.
import type { SourceMap } from 'node:module';
import { memoized } from './memoized.ts';
import { packageFile } from './package-files.ts';
import { modelFrames, onUserFile } from './stack-frames.ts';

/** A line of a file, counted from 1. */
export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

/** A position in running code. `file` is a path or a URL, and columns count from 1. */
interface Position extends SourceLine {
  readonly column: number;
}

/** A line of a V8 stack trace. */
export interface Frame extends Position {
  readonly name: string;
}

const FRAME = /^ +at (?:(.*?) \()?(.+):(\d+):(\d+)\)?$/gm;

/** The frames of a stack trace, innermost first. Empty in a browser. */
export function framesOf(stack: string): readonly Frame[] {
  if (typeof process === 'undefined') return [];
  return [...stack.matchAll(FRAME)].map(([, name = '', file = '', line, column]) => {
    return { name, file, line: Number(line), column: Number(column) };
  });
}

/** Follows the source map beside a built file, since Node does so only with `--enable-source-maps`. */
export function originOf({ file: place, line, column }: Position): Position {
  const file = localPath(place);
  const entry = sourceMapOf(`${file}.map`)?.findEntry(line - 1, column - 1);
  if (entry === undefined || !('originalSource' in entry)) return { file, line, column };
  const { resolve } = process.getBuiltinModule('node:path');
  const source = resolve(file, '..', localPath(entry.originalSource));
  return { file: source, line: entry.originalLine + 1, column: entry.originalColumn + 1 };
}

/**
 * Makes the stack traces of this process name source files. Node's own support reads the map of each file as it loads
 * it, which takes as long as a run. So it is enabled only for a user's code, and our maps are read when a stack is.
 */
export function mapStackTraces(): void {
  const format = Error.prepareStackTrace as (error: Error, sites: NodeJS.CallSite[]) => string;
  const built = packageFile('dist/').href;
  Error.prepareStackTrace = (error, sites) =>
    format(error, sites).replace(/(file:\S+):(\d+):(\d+)/g, (place, file: string, line, column) => {
      if (!file.startsWith(built)) return place;
      const origin = originOf({ file, line: Number(line), column: Number(column) });
      return `${origin.file}:${origin.line}:${origin.column}`;
    });
  onUserFile(() => process.setSourceMapsEnabled(true));
}

const sourceMapOf = memoized((place: string): SourceMap | undefined => {
  const { existsSync, readFileSync } = process.getBuiltinModule('node:fs');
  if (!existsSync(place)) return undefined;
  return new (process.getBuiltinModule('node:module').SourceMap)(JSON.parse(readFileSync(place, 'utf8')));
});

/** The path of a file URL. Any other text is returned as it is. */
export function localPath(place: string): string {
  return place.startsWith('file:') ? process.getBuiltinModule('node:url').fileURLToPath(place) : place;
}

/** Whether a source line belongs to a model, rather than to Node, a library or the harness. */
export function isInModel({ file, line }: SourceLine): boolean {
  return modelFrames(` at ${file}:${line}:1`).length > 0;
}

/**
 * Such as `src/server.ts:12`. The path is relative to the working directory, if the file is inside it. Other files of
 * this package begin with `capcheck`, so that a report doesn't depend on where the package is installed.
 */
export function placeText({ file, line }: SourceLine): string {
  const { join, relative, sep } = process.getBuiltinModule('node:path');
  const below = (folder: string, prefix = ''): string | undefined => {
    const path = relative(folder, file);
    return path.startsWith(`..${sep}`) ? undefined : join(prefix, path);
  };
  try {
    return `${below('.') ?? below(localPath(packageFile('src').href), 'capcheck/src') ?? file}:${line}`;
  } catch {
    // The working directory was deleted. Fall back to the absolute path rather than failing the run.
    return `${file}:${line}`;
  }
}
