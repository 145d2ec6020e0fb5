// The files that a host's programs have changed. The supervisor's `c/mounts.c` describes where they are stored.
import { accessSync, chmodSync, constants, lstatSync, readdirSync, readFileSync, rmSync, type Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import { HOST_FOLDER } from '../../hosts/linux/session.ts';
import { type Image, readImage, writeImage } from '../../support/folder-image.ts';

/**
 * An absolute path on the host, with its new content. `image` is undefined if the path was removed. In a list of
 * changes, a folder comes before its entries.
 */
export type Change = readonly [path: string, image?: Image | undefined];

/** Bytecode caches for Python, Ruby's Bootsnap and Node. Each runtime validates its cache against the source. */
const BYTECODE = /\/(?:__pycache__|cache\/bootsnap|node-compile-cache)(?:\/|$)/;

export function isBytecode([path]: Change): boolean {
  return BYTECODE.test(path);
}

export function isFolder([, image]: Change): boolean {
  return image !== undefined && 'entries' in image;
}

/** The bytecode among the changes, with the folders that lead to it. */
export function readBytecode(root: string): readonly Change[] {
  const changes = readChanges(root, (file) => isBytecode([file]));
  const needed = new Set<string>();
  for (const [file] of changes.filter(isBytecode))
    for (let path = file; !needed.has(path); path = dirname(path)) needed.add(path);
  return changes.filter(([path]) => needed.has(path));
}

/** The changes outside the data folder. @param root the path at which this process finds the host's root folder */
export function readChanges(root: string, isWanted: (file: string) => boolean = () => true): readonly Change[] {
  const mounts = readMounts(root);
  const changesIn = (folder: string, own: string, hasRealFiles: boolean): readonly Change[] => {
    const removed = (hasRealFiles ? realEntriesOf(folder) : [])
      .map((name): Change => [join(folder, name)])
      .filter(([path]) => statusOf(root + path) === undefined);
    const written = readdirSync(own)
      .sort()
      .flatMap((name): readonly Change[] => {
        const path = join(folder, name);
        const copy = join(own, name);
        const status = lstatSync(copy);
        if (mounts.has(path)) return [];
        if (status.isDirectory())
          return [[path, { mode: status.mode, entries: new Map() }], ...changesIn(path, copy, hasRealFiles)];
        return (status.isFile() || status.isSymbolicLink()) && isWanted(path) ? [[path, readImage(copy)]] : [];
      });
    return [...removed, ...written];
  };
  return [...mounts].flatMap(([path, own]) =>
    own === undefined ? [] : changesIn(path, join(root, HOST_FOLDER, own), !own.endsWith('tmp')),
  );
}

/** Applies changes to a host that has not started. */
export function writeChanges(root: string, changes: readonly Change[]): void {
  for (const [path, image] of changes) {
    const target = root + path;
    // Remove a symlink before writing below it, since this process would resolve it against the real file system.
    if (!isFolder([path, image]) || statusOf(target)?.isDirectory() !== true)
      rmSync(target, { recursive: true, force: true });
    if (image === undefined) continue;
    writeImage(target, image);
    if ('bytes' in image) chmodSync(target, image.mode);
  }
}

/**
 * Maps each mount point to the folder in `HOST_FOLDER` that stores its changes, or to undefined if the mount is
 * read-only or not on the disk.
 */
function readMounts(root: string): ReadonlyMap<string, string | undefined> {
  const lines = readFileSync(join(dirname(root), 'mountinfo'), 'utf8')
    .trimEnd()
    .split('\n');
  return new Map(
    lines.map((line) => {
      const [, , , source = '', point = ''] = line.split(' ');
      const [, own] =
        /,upperdir=(changes|state-\d+),/.exec(line) ?? /^\/capcheck\/(tmp|var-tmp|state-\d+)$/.exec(source) ?? [];
      return [
        point.replaceAll(/\\(\d{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8))),
        own,
      ];
    }),
  );
}

/**
 * Lists a folder on the real file system. Returns nothing if the folder is missing or unreadable, in which case the
 * host cannot list it either.
 */
function realEntriesOf(folder: string): readonly string[] {
  try {
    accessSync(folder, constants.R_OK | constants.X_OK);
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function statusOf(path: string): Stats | undefined {
  return lstatSync(path, { throwIfNoEntry: false });
}
