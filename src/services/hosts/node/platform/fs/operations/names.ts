// The functions of `fs` that create, resolve and remove names.
import { dirname, resolve, sep } from 'node:path';
import { Directory } from '../../../../files/inode.ts';
import { checkType, codedError, integerOf } from '../../node-errors.ts';
import { booleanOf, encoded, modeOf, type Options, optionsOf, pathOf } from '../arguments.ts';
import { Errno, fileError, hasCode } from '../errors.ts';
import type { FileSystem } from '../file-system.ts';
import { type FileOperations, ignoring, type Steps, systemCall } from '../steps.ts';
import type { Form } from './contents.ts';

/** Creates a directory and its parents one by one. Returns the first that was missing. */
export function* makeDirectories(system: FileSystem, path: string, mode: number): Steps<string | undefined> {
  const { names } = system;
  const create = (): Steps<string | undefined> =>
    systemCall('mkdir', [path], () => {
      if (names.locate(path).inode === undefined) return (names.mkdir(path, mode), path);
      if (names.find(path) instanceof Directory) return undefined;
      throw new Errno('EEXIST');
    });
  try {
    return yield* create();
  } catch (error) {
    if (!hasCode(error, 'ENOENT') || dirname(path) === path) throw error;
  }
  const first = yield* makeDirectories(system, dirname(path), mode);
  const last = yield* create();
  return first ?? last;
}

function* removeTree(system: FileSystem, path: string): Steps {
  if (!((yield* system.find(path, false)) instanceof Directory)) return yield* system.unlink(path);
  try {
    return yield* system.rmdir(path);
  } catch (error) {
    if (!hasCode(error, 'ENOTEMPTY')) throw error;
  }
  const entries = yield* system.list(path);
  yield { concurrently: entries.map(([name]) => ignoring(['ENOENT'], removeTree(system, path + sep + name))) };
  yield* system.rmdir(path);
}

function* remove(system: FileSystem, path: string, options: Options): Steps {
  const force = booleanOf(options, 'force');
  const recursive = booleanOf(options, 'recursive');
  const maxRetries = integerOf('options.maxRetries', options['maxRetries'] ?? 0, 0);
  const retryDelay = integerOf('options.retryDelay', options['retryDelay'] ?? 100, 0);
  if ((yield* ignoring(force ? ['ENOENT'] : [], system.find(path, false))) instanceof Directory && !recursive) {
    const error = codedError('ERR_FS_EISDIR', `Path is a directory: rm returned EISDIR (is a directory) ${path}`);
    throw Object.assign(error, { syscall: 'rm', path });
  }
  for (let attempt = 1; ; attempt++)
    try {
      return yield* ignoring(['ENOENT'], removeTree(system, path));
    } catch (error) {
      if (!hasCode(error, 'ENOTEMPTY') || attempt > maxRetries) throw error;
      yield { sleepMillis: attempt * retryDelay };
    }
}

export function nameOperations(system: FileSystem, form: Form): FileOperations {
  const { names, process } = system;
  const withTwoPaths = (name: 'rename' | 'link' | 'symlink') => (first: unknown, second: unknown) => {
    const paths = [pathOf(first), pathOf(second)] as const;
    return systemCall(name, paths, () => names[name](...paths));
  };
  const resolving =
    (name: 'readlink' | 'realpath', syscall: string = name) =>
    (given: unknown, encoding: unknown) => {
      const path = pathOf(given);
      const options = optionsOf(encoding);
      return systemCall(syscall, [path], () => encoded(names[name](path), options));
    };
  return {
    rename: withTwoPaths('rename'),
    link: withTwoPaths('link'),
    symlink: withTwoPaths('symlink'),
    readlink: resolving('readlink'),
    // Unlike the C library's `realpath`, Node's removes dots before it follows links.
    realpath: (path, options) =>
      form === 'promise'
        ? resolving('realpath')(path, options)
        : resolving('realpath', 'lstat')(resolve(pathOf(path)), options),
    unlink: (path) => system.unlink(pathOf(path)),
    rm(path, options = {}) {
      checkType('options', options, 'object');
      return remove(system, pathOf(path), options as Options);
    },
    *rmdir(given, settings) {
      const path = pathOf(given);
      const options = optionsOf(settings);
      const isTree = booleanOf(options, 'recursive') && (yield* system.find(path, false)) instanceof Directory;
      yield* isTree ? remove(system, path, options) : system.rmdir(path);
    },
    *mkdir(given, settings) {
      const options = typeof settings === 'object' ? optionsOf(settings) : { mode: settings };
      const path = pathOf(given);
      const mode = modeOf(options['mode'] ?? 0o777);
      if (!booleanOf(options, 'recursive')) return yield* systemCall('mkdir', [path], () => names.mkdir(path, mode));
      try {
        return yield* makeDirectories(system, path, mode);
      } catch (error) {
        // Node's asynchronous forms use a different error code if the parent is a dangling link.
        const isOfParent = hasCode(error, 'ENOENT') && (error as NodeJS.ErrnoException).path !== path;
        throw isOfParent && form !== 'blocking' ? fileError('ENOTDIR', 'mkdir', path) : error;
      }
    },
    mkdtemp(given, encoding) {
      const prefix = pathOf(given, 'prefix');
      const options = optionsOf(encoding);
      return systemCall('mkdtemp', [`${prefix}XXXXXX`], () => {
        const path = prefix + (process.machine.randomBits() >>> 0).toString(36).padStart(6, '0').slice(-6);
        names.mkdir(path, 0o700);
        return encoded(path, options);
      });
    },
  };
}
