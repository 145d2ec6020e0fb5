// The resolution of paths, as in path_resolution(7).
import { isAbsolute, resolve, sep } from 'node:path';
import { Directory, type Inode, SymbolicLink } from '../../../files/inode.ts';
import type { NameInDirectory, Volume } from '../../../files/volume.ts';
import { Errno } from './errors.ts';

const SEPARATOR = sep === '/' ? '/' : /[\\/]/;
const MAX_LINKS = 40;
const MAX_NAME_BYTES = 255;
const MAX_PATH_BYTES = 4095;

/** The result of resolving a path. `name` is the last component, and may be `.` or `..`. */
export interface Location extends NameInDirectory {
  readonly inode: Inode | undefined;
  /** The path from the root, with links and dots resolved. */
  readonly trail: readonly NameInDirectory[];
  readonly endsWithSlash: boolean;
}

const namesOf = (path: string): string[] => path.split(SEPARATOR).filter((name) => name !== '');

/**
 * @param follows whether to follow a link in the last part
 * @throws Errno unless all but the last part are directories
 */
export function locatePath(volume: Volume, cwd: string, path: string, follows: boolean): Location {
  if (path === '') throw new Errno('ENOENT');
  if (Buffer.byteLength(path) > MAX_PATH_BYTES) throw new Errno('ENAMETOOLONG');
  const names = namesOf(isAbsolute(path) ? path : cwd + sep + path);
  const trail: NameInDirectory[] = [];
  let place: NameInDirectory = { parent: volume.root, name: '.' };
  let inode: Inode | undefined = volume.root;
  let endsWithSlash = path.endsWith('/');
  for (let name, links = 0; (name = names.shift()) !== undefined;) {
    if (!(inode instanceof Directory)) throw new Errno(inode === undefined ? 'ENOENT' : 'ENOTDIR');
    if (Buffer.byteLength(name) > MAX_NAME_BYTES) throw new Errno('ENAMETOOLONG');
    place = { parent: inode, name };
    if (name === '..') inode = trail.pop()?.parent ?? volume.root;
    if (name === '.' || name === '..') continue;
    inode = volume.find(place);
    if (!(inode instanceof SymbolicLink) || (names.length === 0 && !follows)) {
      trail.push(place);
      continue;
    }
    if (++links > MAX_LINKS) throw new Errno('ELOOP');
    const { target } = inode;
    endsWithSlash ||= names.length === 0 && target.endsWith('/');
    names.unshift(...namesOf(target));
    if (isAbsolute(target)) trail.length = 0;
    inode = trail.length === 0 ? volume.root : place.parent;
  }
  return { ...place, inode, trail, endsWithSlash };
}

/** @throws Errno if nothing is there */
export function inodeAt({ inode, endsWithSlash }: Location): Inode {
  if (inode === undefined) throw new Errno('ENOENT');
  if (endsWithSlash && !(inode instanceof Directory)) throw new Errno('ENOTDIR');
  return inode;
}

export function canonicalPath({ trail }: Location): string {
  return resolve('/', trail.map(({ name }) => name + sep).join(''));
}

/** The file or directory at an absolute path, if it exists. */
export function findInode(volume: Volume, path: string): Inode | undefined {
  try {
    return locatePath(volume, '/', path, true).inode;
  } catch (error) {
    if (error instanceof Errno) return undefined;
    throw error;
  }
}
