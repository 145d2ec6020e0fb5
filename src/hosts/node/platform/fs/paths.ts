import realFs, { type PathLike, type RmOptions } from 'node:fs';
import { basename, dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Entry, File, type Volume } from '../../../../simulation/volume.ts';
import type { ProcessContext } from '../../process/context.ts';
import { variable } from '../patch.ts';
import { fileError } from './errors.ts';
import { noteFileEvent } from './file-events.ts';
import { realStats, volumeOf } from './overlay-volume.ts';

const { S_IFDIR, S_IFREG } = realFs.constants;

/** The status of a file or a directory on the simulated disk. */
export function statsOf(file: File | undefined): realFs.Stats {
  const { size = 0, inode = 0, modifiedMs = 0 } = file ?? {};
  const mode = file === undefined ? S_IFDIR | 0o755 : S_IFREG | 0o644;
  const times = ['atime', 'mtime', 'ctime', 'birthtime'].flatMap((name): [string, unknown][] => [
    [name, new Date(modifiedMs)],
    [`${name}Ms`, modifiedMs],
  ]);
  const fields = [
    ...Object.entries({ dev: 1, ino: inode, mode, nlink: 1, uid: 0, gid: 0, size, blksize: 4096 }),
    ...times,
  ];
  const descriptors = Object.fromEntries(fields.map(([name, value]) => [name, variable(value)]));
  return Object.create(realFs.Stats.prototype, descriptors) as realFs.Stats;
}

/** The synchronous functions of `fs` that work on names. Each has Node's name without `Sync`, and its parameters. */
export class PathOperations {
  readonly #process: ProcessContext;
  readonly #volume: Volume;

  constructor(process: ProcessContext) {
    this.#process = process;
    this.#volume = volumeOf(process);
  }

  absolute(path: PathLike): string {
    return resolve(this.#process.cwd, path instanceof URL ? fileURLToPath(path) : path.toString());
  }

  /** @throws ENOENT */
  existing(path: PathLike, syscall: string): Entry {
    const entry = this.#volume.find(this.absolute(path));
    if (entry === undefined) throw fileError('ENOENT', syscall, String(path));
    return entry;
  }

  /** @throws ENOENT or ENOTDIR unless the parent of the path is a directory */
  requireParent(path: PathLike, syscall: string): void {
    const parent = this.#volume.find(dirname(this.absolute(path)));
    if (parent !== 'directory') throw fileError(parent === undefined ? 'ENOENT' : 'ENOTDIR', syscall, String(path));
  }

  exists(path: PathLike): boolean {
    return this.#volume.find(this.absolute(path)) !== undefined;
  }

  access(path: PathLike): void {
    this.existing(path, 'access');
  }

  stat(path: PathLike, options?: { readonly throwIfNoEntry?: boolean }): realFs.Stats | undefined {
    if (options?.throwIfNoEntry === false && !this.exists(path)) return undefined;
    const entry = this.existing(path, 'stat');
    return realStats(this.#volume, this.absolute(path)) ?? statsOf(entry instanceof File ? entry : undefined);
  }

  realpath(path: PathLike): string {
    this.existing(path, 'realpath');
    const absolute = this.absolute(path);
    return realStats(this.#volume, absolute) === undefined ? absolute : realFs.realpathSync(absolute);
  }

  readdir(
    path: PathLike,
    options?: { readonly withFileTypes?: boolean; readonly recursive?: boolean } | null,
  ): unknown[] {
    if (this.existing(path, 'scandir') !== 'directory') throw fileError('ENOTDIR', 'scandir', String(path));
    const directory = this.absolute(path);
    const names =
      options?.recursive === true
        ? this.#volume.descendants(directory).map((each) => relative(directory, each))
        : this.#volume.list(directory);
    if (options?.withFileTypes !== true) return names;
    const Dirent = realFs.Dirent as new (name: string, type: number, parent: string) => realFs.Dirent;
    return names.map((name) => {
      const type = this.#volume.find(resolve(directory, name)) === 'directory' ? 'UV_DIRENT_DIR' : 'UV_DIRENT_FILE';
      return new Dirent(
        basename(name),
        Reflect.get(realFs.constants, type) as number,
        dirname(`${String(path)}${sep}${name}`),
      );
    });
  }

  /** With `recursive`, returns the first directory that it has created. */
  mkdir(path: PathLike, options?: { readonly recursive?: boolean } | null): string | undefined {
    const absolute = this.absolute(path);
    const isRecursive = options?.recursive === true;
    const entry = this.#volume.find(absolute);
    if (entry === 'directory' && isRecursive) return undefined;
    if (entry !== undefined) throw fileError('EEXIST', 'mkdir', String(path));
    const first = isRecursive && !this.exists(dirname(absolute)) ? this.mkdir(dirname(absolute), options) : absolute;
    this.requireParent(path, 'mkdir');
    this.#volume.makeDirectory(absolute);
    return isRecursive ? first : undefined;
  }

  mkdtemp(prefix: string): string {
    const path = prefix + this.#process.machine.randomBits().toString(36).padStart(6, '0').slice(-6);
    this.mkdir(path);
    return path;
  }

  unlink(path: PathLike): void {
    if (this.existing(path, 'unlink') === 'directory') throw fileError('EISDIR', 'unlink', String(path));
    this.#remove(path);
  }

  rmdir(path: PathLike): void {
    if (this.existing(path, 'rmdir') !== 'directory') throw fileError('ENOTDIR', 'rmdir', String(path));
    if (this.readdir(path).length > 0) throw fileError('ENOTEMPTY', 'rmdir', String(path));
    this.#remove(path);
  }

  rm(path: PathLike, { force = false, recursive = false }: RmOptions = {}): void {
    if (force && !this.exists(path)) return;
    if (this.existing(path, 'rm') === 'directory' && !recursive) throw fileError('EISDIR', 'rm', String(path));
    this.#remove(path);
  }

  rename(from: PathLike, to: PathLike): void {
    const isDirectory = this.existing(from, 'rename') === 'directory';
    const [source, target] = [this.absolute(from), this.absolute(to)];
    if (source === target) return;
    this.requireParent(to, 'rename');
    if (target.startsWith(source + sep)) throw fileError('EINVAL', 'rename', String(from));
    const replaced = this.#volume.find(target);
    if (replaced !== undefined && isDirectory !== (replaced === 'directory'))
      throw fileError(isDirectory ? 'ENOTDIR' : 'EISDIR', 'rename', String(from));
    if (replaced === 'directory' && this.readdir(to).length > 0) throw fileError('ENOTEMPTY', 'rename', String(from));
    this.#volume.rename(source, target);
    noteFileEvent(this.#process, (name) => `rename ${name(source)} to ${name(target)}`);
  }

  #remove(path: PathLike): void {
    this.#volume.remove(this.absolute(path));
    noteFileEvent(this.#process, (name) => `remove ${name(this.absolute(path))}`);
  }
}
