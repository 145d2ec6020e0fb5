// The functions of `fs` that list directories.
import realFs from 'node:fs';
import { join, relative } from 'node:path';
import { callbackify } from 'node:util';
import { Directory, File, type Inode, SymbolicLink } from '../../../../files/inode.ts';
import { codedError } from '../../node-errors.ts';
import { booleanOf, encoded, type Options, optionsOf, pathOf } from '../arguments.ts';
import type { FileSystem } from '../file-system.ts';
import { type FileOperations, ignoring, type Steps, systemCall } from '../steps.ts';

const Dirent = realFs.Dirent as new (name: string | Buffer, type: unknown, parent: string) => realFs.Dirent;

type Entry = readonly [parent: string, name: string, inode: Inode];

function direntOf([parent, name, inode]: Entry, options: Options): realFs.Dirent {
  const type =
    inode instanceof File
      ? 'FILE'
      : inode instanceof Directory
        ? 'DIR'
        : inode instanceof SymbolicLink
          ? 'LINK'
          : 'CHAR';
  return new Dirent(encoded(name, options), Reflect.get(realFs.constants, `UV_DIRENT_${type}`), parent);
}

function* entriesOf(system: FileSystem, path: string, isRecursive: boolean, follows: boolean): Steps<Entry[]> {
  const entries: Entry[] = [];
  const folders = [path];
  for (const folder of folders)
    for (const [name, inode] of yield* system.list(folder)) {
      entries.push([folder, name, inode]);
      if (!isRecursive) continue;
      const child = join(folder, name);
      const target =
        follows && inode instanceof SymbolicLink
          ? yield* ignoring(['ENOENT', 'ENOTDIR', 'ELOOP'], system.find(child, true))
          : inode;
      if (target instanceof Directory) folders.push(child);
    }
  return entries;
}

/** The result of `opendir`. It holds a snapshot of the entries, as POSIX allows. */
export class Dir {
  readonly path: string;
  readonly #system: FileSystem;
  #entries: realFs.Dirent[] | undefined;

  constructor(system: FileSystem, path: string, entries: realFs.Dirent[]) {
    this.path = path;
    this.#system = system;
    this.#entries = entries;
  }

  readSync(): realFs.Dirent | null {
    return this.#remaining().shift() ?? null;
  }

  closeSync(): void {
    this.#remaining();
    this.#entries = undefined;
  }

  read(callback?: () => void): unknown {
    return this.#later(() => this.readSync(), callback);
  }

  close(callback?: () => void): unknown {
    return this.#later(() => this.closeSync(), callback);
  }

  async *entries(): AsyncGenerator {
    try {
      for (let entry; (entry = await this.read()) !== null;) yield entry;
    } finally {
      await this.close();
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator {
    return this.entries();
  }

  [Symbol.dispose](): void {
    this.#entries = undefined;
  }

  #remaining(): realFs.Dirent[] {
    if (this.#entries === undefined) throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed');
    return this.#entries;
  }

  /** Calls take effect in order, since Node queues the calls on each directory. */
  #later(action: () => unknown, callback: (() => void) | undefined): unknown {
    const start = async (): Promise<unknown> => {
      const result = action();
      return this.#system.runner.promise(systemCall('readdir', [], () => result));
    };
    return callback === undefined ? start() : callbackify(start)(callback);
  }
}

export function listingOperations(system: FileSystem): FileOperations {
  return {
    *readdir(given, settings) {
      const path = pathOf(given);
      const options = optionsOf(settings);
      const hasTypes = Boolean(options['withFileTypes']);
      const entries = yield* entriesOf(system, path, booleanOf(options, 'recursive'), !hasTypes);
      if (hasTypes) return entries.map((entry) => direntOf(entry, options));
      return entries.map(([parent, name]) => encoded(join(relative(path, parent), name), options));
    },
    *opendir(given, settings) {
      const path = pathOf(given);
      const options = optionsOf(settings);
      yield* systemCall('opendir', [path], () => system.names.directory(path));
      const entries = yield* entriesOf(system, path, Boolean(options['recursive']), false);
      // Shuffle the entries. Unlike `readdir`, `opendir` doesn't sort, so programs must not rely on its order.
      const keyed = entries.map((entry) => [system.process.machine.randomBits(), entry] as const);
      keyed.sort(([a, [first]], [b, [second]]) => first.length - second.length || a - b);
      return new Dir(
        system,
        path,
        keyed.map(([, entry]) => direntOf(entry, options)),
      );
    },
  };
}
