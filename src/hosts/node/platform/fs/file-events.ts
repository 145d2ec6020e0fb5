// Records the file operations of a service, for the page of a traced run.
import { isAbsolute, relative } from 'node:path';
import { countOf } from '../../../../history/text/plain-text.ts';
import { File, type Volume } from '../../../../simulation/volume.ts';
import type { Hardware, ProcessContext } from '../../process/context.ts';

/** The changed paths of a volume: the contents of a file, or what else is there. */
export type Contents = ReadonlyMap<string, Buffer | 'directory' | undefined>;

function shown(path: string, folder: string): string {
  const short = relative(folder, path);
  return short.startsWith('..') || isAbsolute(short) ? path : short || '.';
}

/** @param describe gets a function that shortens a path */
export function noteFileEvent(
  { machine, options }: ProcessContext,
  describe: (name: (path: string) => string) => string,
): void {
  machine.host.annotate('file', () => ({ text: describe((path) => shown(path, options.cwd)) }));
}

export function contentsOf(volume: Volume): Contents {
  return new Map(
    volume.changedPaths().map((path) => {
      const entry = volume.find(path);
      return [path, entry instanceof File ? entry.bytes : entry && 'directory'];
    }),
  );
}

/** Notes how the files of a new boot differ from those that the previous one saw at its end. */
export function noteLosses(machine: Hardware, before: Contents, volume: Volume, folder: string): void {
  for (const [path, old] of before) {
    const entry = volume.find(path);
    const loss = describeLoss(old, entry instanceof File ? entry.bytes : entry);
    if (loss !== undefined)
      machine.host.annotate('file', () => ({ text: `${shown(path, folder)} ${loss}`, isLoss: true }));
  }
}

function describeLoss(old: Buffer | string | undefined, now: Buffer | string | undefined): string | undefined {
  if (old === undefined) return now === undefined ? undefined : 'exists again';
  if (now === undefined) return 'no longer exists';
  if (typeof old === 'string') return undefined;
  if (typeof now === 'string') return 'has its contents from before the run again';
  if (old.equals(now)) return undefined;
  return old.length === now.length
    ? 'has earlier contents'
    : `has ${countOf(now.length, 'byte')} instead of ${old.length}`;
}
