import realFs from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type { ProcessContext } from '../../process/context.ts';
import { type AnyFunction, copyModule, refusals, withCallback, withPromise } from '../patch.ts';
import { FileOperations } from './files.ts';
import { PathOperations } from './paths.ts';

const PATH_OPERATIONS = [
  'access',
  'stat',
  'realpath',
  'readdir',
  'mkdir',
  'mkdtemp',
  'unlink',
  'rmdir',
  'rm',
  'rename',
] as const;
const FILE_OPERATIONS = ['readFile', 'writeFile', 'appendFile', 'copyFile', 'truncate', 'open'] as const;
const DESCRIPTOR_OPERATIONS = ['close', 'read', 'write', 'writev', 'fstat', 'ftruncate', 'fsync'] as const;
/** Owners, permissions and given times are not simulated. */
const IGNORED = ['chmod', 'chown', 'utimes', 'fchmod', 'fchown', 'futimes'];
const ADVICE = 'Turn the feature off, or name a substitute for its module in the option replace of node()';

type Operations = Record<string, (...args: unknown[]) => unknown>;
type StreamOptions = string | object | undefined;

function mapValues(operations: Operations, convert: (work: Operations[string]) => unknown, suffix = ''): Operations {
  return Object.fromEntries(
    Object.entries(operations).map(([name, work]) => [name + suffix, convert(work)]),
  ) as Operations;
}

function methodsOf<K extends string>(owner: Record<K, AnyFunction>, names: readonly K[]): Operations {
  return Object.fromEntries(names.map((name) => [name, owner[name].bind(owner)])) as Operations;
}

/** Every function of a real module, refused: one that isn't replaced must never reach the real disk. */
function refuseAll(process: ProcessContext, name: string, real: object): object {
  const functions = Object.keys(real).filter((key) => /^[a-z]/.test(key) && key !== 'promises' && key !== 'constants');
  return refusals(process, name, functions, ADVICE);
}

/** The module `fs` of a process. Its asynchronous functions work at once and complete in a later event. */
export function createFs(process: ProcessContext): object {
  const paths = new PathOperations(process);
  const files = new FileOperations(process, paths);
  const all = {
    ...methodsOf(paths, PATH_OPERATIONS),
    ...methodsOf(files, [...FILE_OPERATIONS, ...DESCRIPTOR_OPERATIONS]),
    ...Object.fromEntries(IGNORED.map((name) => [name, () => undefined])),
    lstat: paths.stat.bind(paths),
    fdatasync: files.fsync.bind(files),
  } as Operations;
  // A `finally` block that runs after `process.exit()` must not change the disk.
  const operations = mapValues(
    all,
    (work) =>
      (...args: unknown[]) =>
        process.isAlive ? work(...args) : process.exit(0),
  );
  const callbacks = mapValues(operations, (work) => withCallback(process, work));
  const transfer = (name: string, count: string): object =>
    Object.assign(
      (...args: unknown[]): void => {
        const callback = args.pop() as (...results: unknown[]) => void;
        callbacks[name]!(...args, (error: unknown, bytes: unknown) => callback(error, bytes, args[1]));
      },
      {
        [promisify.custom]: withPromise(process, (...args: unknown[]) => ({
          [count]: operations[name]!(...args),
          buffer: args[1],
        })),
      },
    );
  const fsync = (fd: number, callback: (error: unknown) => void): void => {
    try {
      files.startSync(fd, () => callback(null));
    } catch (error) {
      process.after(0, () => callback(error));
    }
  };
  const streamClass = (real: typeof realFs.ReadStream | typeof realFs.WriteStream): Operations[string] => {
    // graceful-fs calls these constructors on objects of its own.
    function Stream(this: unknown, path: unknown, options: unknown): unknown {
      const given =
        typeof options === 'string' ? { encoding: options } : (options as { fd?: { fd?: number } } | undefined);
      const fd: unknown = given !== undefined && 'fd' in given ? (given.fd?.fd ?? given.fd) : undefined;
      return Reflect.apply(real, this, [path, { ...given, fd, fs }]);
    }
    return Object.assign(Stream, { prototype: real.prototype });
  };
  const [ReadStream, WriteStream] = [streamClass(realFs.ReadStream), streamClass(realFs.WriteStream)];
  const promises = { ...refuseAll(process, 'fs.promises', realFs.promises), constants: realFs.constants };
  const fs = copyModule(realFs, {
    ...refuseAll(process, 'fs', realFs),
    ...mapValues(operations, (work) => work, 'Sync'),
    ...callbacks,
    read: transfer('read', 'bytesRead'),
    write: transfer('write', 'bytesWritten'),
    writev: transfer('writev', 'bytesWritten'),
    close: (fd: number, callback = (): void => undefined) => callbacks['close']!(fd, callback),
    fsync,
    fdatasync: fsync,
    existsSync: (path: unknown) => (typeof path === 'string' || path instanceof URL) && paths.exists(path),
    exists: (path: string, callback: (exists: boolean) => void) =>
      callbacks['access']!(path, (error: unknown) => callback(!error)),
    ReadStream,
    WriteStream,
    FileReadStream: ReadStream,
    FileWriteStream: WriteStream,
    createReadStream: (path: unknown, options: StreamOptions) => ReadStream(path, options),
    createWriteStream: (path: unknown, options: StreamOptions) => WriteStream(path, options),
    promises,
  });
  for (const realpath of [fs.realpath, fs.realpathSync]) Object.assign(realpath, { native: realpath });
  const promised = mapValues(operations, (work) => withPromise(process, work));
  for (const name of ['writeFile', 'appendFile']) {
    const write = promised[name]!;
    promised[name] = async (file, data, options) =>
      write(
        file,
        typeof data === 'string' || ArrayBuffer.isView(data) ? data : await buffer(data as Readable),
        options,
      );
  }
  Object.assign(promises, promised, {
    open: async (...args: unknown[]) => createFileHandle(fs, promised, (await promised['open']!(...args)) as number),
  });
  return fs;
}

/** The result of `fs.promises.open`. */
function createFileHandle(fs: typeof realFs, promised: Operations, fd: number): object {
  const bound =
    (work: AnyFunction | undefined): unknown =>
    (...args: never[]) =>
      work!(fd as never, ...args);
  const sync = bound(promisify(fs.fsync));
  // A second call is harmless, as is one after a stream has closed the descriptor.
  const close = (): Promise<void> => new Promise((resolve) => fs.close(fd, () => resolve()));
  const createReadStream = (options?: object): realFs.ReadStream => fs.createReadStream('', { ...options, fd });
  return {
    fd,
    close,
    [Symbol.asyncDispose]: close,
    sync,
    datasync: sync,
    read: bound(promisify(fs.read)),
    write: bound(promisify(fs.write)),
    writev: bound(promisify(fs.writev)),
    readFile: bound(promised['readFile']),
    writeFile: bound(promised['writeFile']),
    appendFile: bound(promised['appendFile']),
    stat: bound(promised['fstat']),
    truncate: bound(promised['ftruncate']),
    chmod: bound(promised['fchmod']),
    createReadStream,
    createWriteStream: (options?: object): realFs.WriteStream => fs.createWriteStream('', { ...options, fd }),
    readLines: (options?: object) => createInterface({ input: createReadStream(options), crlfDelay: Infinity }),
  };
}
