// A host's initial files: the real files, minus any details that differ between checkouts.
import realFs from 'node:fs';
import { basename, dirname, resolve, sep } from 'node:path';
import { EPOCH_MICROS } from '../../../../../simulation/clock.ts';
import { HOME } from '../../../../definition/nodes/node-implementation.ts';
import { Directory, File, Inode, SymbolicLink } from '../../../files/inode.ts';
import type { VolumeBase } from '../../../files/volume.ts';

export const DAY_MICROS = 86_400_000_000;
const INSTALLED_MICROS = EPOCH_MICROS - DAY_MICROS;

/** Real folders that describe the real machine. */
const HIDDEN = /^\/(proc|sys|dev)(\/|$)/;
const FOLDERS = ['/dev', '/tmp', dirname(HOME), HOME];
const DEVICES = ['null', 'zero', 'random', 'urandom', 'stdin', 'stdout', 'stderr'].map((name) => `/dev/${name}`);

/** A character device. Its id says which. */
export class Device extends Inode {
  constructor(path: string) {
    super(path, 0o666, INSTALLED_MICROS);
  }
}

function ifReadable<T>(path: string, read: () => T): T | undefined {
  try {
    return HIDDEN.test(path) ? undefined : read();
  } catch {
    return undefined;
  }
}

/** @param onHidden called when a program looks for a path that only a real machine has */
export function realFiles(onHidden: () => void): VolumeBase {
  return {
    // The separator makes the name of a drive on Windows absolute.
    join: (directory, name) => resolve(directory, name + sep),
    find(path) {
      if (DEVICES.includes(path)) return new Device(path);
      // On macOS, /home is a link.
      const stats = ifReadable(path, () => (path === dirname(HOME) ? undefined : realFs.lstatSync(path)));
      if (stats?.isSymbolicLink() === true) return new SymbolicLink(path, INSTALLED_MICROS, realFs.readlinkSync(path));
      if (stats?.isDirectory() ?? FOLDERS.includes(path)) return new Directory(path, 0o755, INSTALLED_MICROS);
      if (HIDDEN.test(path)) onHidden();
      if (stats?.isFile() !== true) return undefined;
      const contents = { size: stats.size, read: () => realFs.readFileSync(path) };
      return new File(path, stats.mode & 0o100 ? 0o755 : 0o644, INSTALLED_MICROS, contents);
    },
    list: (directory) => [
      ...(ifReadable(directory, () => realFs.readdirSync(directory)) ?? []),
      ...[...FOLDERS, ...DEVICES].filter((path) => dirname(path) === directory).map((path) => basename(path)),
    ],
  };
}
