// Records the file operations of a service, for the page of a traced run.
import { isAbsolute, relative } from 'node:path';
import { countOf } from '../../../../history/text/plain-text.ts';
import { File, type Inode } from '../../../../simulation/files/inode.ts';
import type { Hardware, ProcessContext } from '../../process/context.ts';

/** The inodes of a volume at some paths. */
export type Contents = ReadonlyMap<string, Inode | undefined>;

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

/** Notes how the files of a new boot differ from those that the previous one saw at its end. */
export function noteLosses(machine: Hardware, before: Contents, after: Contents, folder: string): void {
  for (const [path, old] of before) {
    const loss = describeLoss(old, after.get(path));
    if (loss !== undefined)
      machine.host.annotate('file', () => ({ text: `${shown(path, folder)} ${loss}`, isLoss: true }));
  }
}

function describeLoss(old: Inode | undefined, now: Inode | undefined): string | undefined {
  if (old === undefined) return now === undefined ? undefined : 'exists again';
  if (now === undefined) return 'no longer exists';
  if (!(old instanceof File && now instanceof File) || old.bytes.equals(now.bytes)) return undefined;
  return old.size === now.size ? 'has earlier contents' : `has ${countOf(now.size, 'byte')} instead of ${old.size}`;
}
