// The functions of `fs` that copy.
import { constants } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { types } from 'node:util';
import { type Attributes, Directory, File, type Inode, SymbolicLink } from '../../../../files/inode.ts';
import { checkType, codedError, integerOf } from '../../node-errors.ts';
import { booleanOf, type Options, pathOf } from '../arguments.ts';
import { Errno } from '../errors.ts';
import type { FileSystem } from '../file-system.ts';
import { mountOf } from '../mount.ts';
import { type AfterSync, type FileOperations, ignoring, type Steps, systemCall } from '../steps.ts';
import { makeDirectories } from './names.ts';

const { COPYFILE_EXCL, COPYFILE_FICLONE_FORCE, O_CREAT, O_EXCL, O_WRONLY } = constants;
const CHUNK_BYTES = 512 * 1024;

const copyModeOf = (given: unknown): number => integerOf('mode', given ?? 0, 0, 7);

/** Copies in several system calls, so that other calls and crashes can find the target empty or incomplete. */
function* copyFile(system: FileSystem, from: string, to: string, mode: number): Steps {
  const { names, descriptors } = system;
  const call = <T>(action: () => T | AfterSync<T>): Steps<T> => systemCall('copyfile', [from, to], action);
  const source = yield* call(() => names.find(from));
  const fd = yield* call(() =>
    descriptors.open(to, O_WRONLY | O_CREAT | (mode & COPYFILE_EXCL ? O_EXCL : 0), source.mode),
  );
  try {
    const target = descriptors.inodeOf(fd);
    if (target === source) return;
    if (target instanceof File && target.size > 0) yield* call(() => descriptors.truncate(fd, 0));
    yield* call(() => {
      names.setAttributes(target, { mode: source.mode });
      if (mode & COPYFILE_FICLONE_FORCE) throw new Errno('ENOTSUP');
      if (source instanceof Directory) throw new Errno('EISDIR');
    });
    if (!(source instanceof File)) return;
    // Another call may truncate the source during the copy.
    for (let start = 0, { size } = source; start < Math.min(size, source.size);)
      start += yield* call(() =>
        descriptors.write(fd, source.bytes.subarray(start, Math.min(size, start + CHUNK_BYTES))),
      );
    mountOf(system.process).markRead(source);
  } catch (error) {
    // Like libuv, remove the target of a failed copy.
    yield* ignoring(['ENOENT'], system.unlink(to));
    throw error;
  } finally {
    yield* system.close(fd);
  }
}

function copyError(code: string, path: string, problem: string): Error {
  return Object.assign(codedError(`ERR_FS_${code}`, `cp: ${path} ${problem}`), { syscall: 'cp', path });
}

/** One call of `cp`. */
class TreeCopy {
  readonly #system: FileSystem;
  readonly #options: Options;

  constructor(system: FileSystem, options: Options) {
    this.#system = system;
    this.#options = options;
    if (this.#has('dereference') && this.#has('verbatimSymlinks'))
      throw codedError('ERR_INCOMPATIBLE_OPTION_PAIR', '"dereference" excludes "verbatimSymlinks"', TypeError);
  }

  *copy(from: string, to: string): Steps {
    const system = this.#system;
    if (!(yield* this.#isWanted(from, to))) return;
    const source = yield* system.find(from, this.#has('dereference'));
    const old = yield* ignoring(['ENOENT'], system.find(to, this.#has('dereference')));
    const isDirectory = source instanceof Directory;
    if (old !== undefined && isDirectory !== old instanceof Directory)
      throw copyError(isDirectory ? 'CP_DIR_TO_NON_DIR' : 'CP_NON_DIR_TO_DIR', to, `is of another kind than ${from}`);
    if (old === source || (isDirectory && (yield* this.#contains(source, resolve(to)))))
      throw copyError('CP_EINVAL', to, `is within ${from}`);
    if (old === undefined) yield* makeDirectories(system, dirname(to), 0o777);
    if (source instanceof SymbolicLink) return yield* this.#copyLink(source, from, to, old);
    if (!isDirectory) return yield* this.#copyFile(source, from, to, old);
    if (!this.#has('recursive')) throw copyError('EISDIR', from, 'is a directory');
    if (old === undefined) yield* systemCall('mkdir', [to], () => system.names.mkdir(to, 0o777));
    for (const [name] of yield* system.list(from)) yield* this.copy(join(from, name), join(to, name));
    if (old === undefined) yield* this.#set('chmod', to, { mode: source.mode });
  }

  *#copyFile(source: Inode, from: string, to: string, old: Inode | undefined): Steps {
    if (old !== undefined && !booleanOf(this.#options, 'force', true)) {
      if (this.#has('errorOnExist')) throw copyError('CP_EEXIST', to, 'already exists');
      return;
    }
    if (old !== undefined) yield* this.#system.unlink(to);
    yield* copyFile(this.#system, from, to, copyModeOf(this.#options['mode']));
    if (!this.#has('preserveTimestamps')) return;
    const { atime, mtime } = mountOf(this.#system.process).timesOf(source);
    yield* this.#set('utime', to, { accessedMicros: atime, modifiedMicros: mtime });
  }

  *#copyLink(source: SymbolicLink, from: string, to: string, old: Inode | undefined): Steps {
    const target = this.#has('verbatimSymlinks') ? source.target : resolve(dirname(from), source.target);
    if (old instanceof SymbolicLink) yield* this.#system.unlink(to);
    yield* systemCall('symlink', [target, to], () => this.#system.names.symlink(target, to));
  }

  *#isWanted(from: string, to: string): Steps<boolean> {
    const filter = this.#options['filter'] as ((from: string, to: string) => unknown) | undefined;
    const answer = filter === undefined || (yield { awaited: filter(from, to) });
    if (types.isPromise(answer))
      throw codedError('ERR_INVALID_RETURN_VALUE', '"filter" must return a boolean', TypeError);
    return Boolean(answer);
  }

  /** Whether a directory is an ancestor of a path, whose last components may not exist. */
  *#contains(directory: Inode, path: string): Steps<boolean> {
    const location = yield* ignoring(
      ['ENOENT'],
      systemCall('stat', [path], () => this.#system.names.locate(path)),
    );
    return (
      location?.trail.some(({ parent }) => parent === directory) ?? (yield* this.#contains(directory, dirname(path)))
    );
  }

  #set(syscall: string, path: string, attributes: Attributes): Steps {
    const { names } = this.#system;
    return systemCall(syscall, [path], () => names.setAttributes(names.find(path), attributes));
  }

  #has(option: string): boolean {
    return booleanOf(this.#options, option);
  }
}

export function copyOperations(system: FileSystem): FileOperations {
  return {
    copyFile: (from, to, mode) => copyFile(system, pathOf(from, 'src'), pathOf(to, 'dest'), copyModeOf(mode)),
    cp(from, to, options = {}) {
      checkType('options', options, 'object');
      return new TreeCopy(system, options as Options).copy(pathOf(from, 'src'), pathOf(to, 'dest'));
    },
  };
}
