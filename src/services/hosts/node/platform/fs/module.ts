// Reimplements `fs` and `fs/promises` on the simulated disk. Patching Node's native bindings instead would be unsafe:
// they change with every version, and any binding that we missed would write to the real disk.
import realFs from 'node:fs';
import { promisify } from 'node:util';
import type { ProcessContext } from '../../process/context.ts';
import { checkType } from '../node-errors.ts';
import { copyModule } from '../patch.ts';
import { optionsOf, pathOf } from './arguments.ts';
import { FileHandle, TRANSFERS, withBufferFirst } from './file-handle.ts';
import { FileSystem } from './file-system.ts';
import { attributeOperations } from './operations/attributes.ts';
import { contentOperations, type Form } from './operations/contents.ts';
import { copyOperations } from './operations/copying.ts';
import { Dir, listingOperations } from './operations/listing.ts';
import { nameOperations } from './operations/names.ts';
import type { FileOperations } from './steps.ts';

type Callable = (...args: unknown[]) => unknown;
type Functions = Record<string, Callable>;

function operationsOf(system: FileSystem, form: Form): FileOperations {
  return {
    ...contentOperations(system, form),
    ...attributeOperations(system, form),
    ...nameOperations(system, form),
    ...listingOperations(system),
    ...copyOperations(system),
  };
}

function blockingFunctions(system: FileSystem, nativeRealpath: FileOperations[string]): Functions {
  const convert =
    (operation: FileOperations[string]): Callable =>
    (...args) =>
      system.runner.runBlocking(operation(...args));
  const functions: Functions = {};
  for (const [name, operation] of Object.entries(operationsOf(system, 'blocking')))
    functions[`${name}Sync`] = convert(operation);
  Object.assign(functions['realpathSync']!, { native: convert(nativeRealpath) });
  functions['existsSync'] = (path) => {
    try {
      functions['accessSync']!(path);
      return true;
    } catch {
      return false;
    }
  };
  return functions;
}

function withCallback({ runner }: FileSystem, name: string, operation: FileOperations[string]): Callable {
  const fields = TRANSFERS[name];
  const start: Callable = (file, ...given) => {
    const index = given.findLastIndex((arg) => typeof arg === 'function');
    const callback = given[index] as Callable;
    checkType('cb', callback, 'function');
    const args = withBufferFirst(name, given.slice(0, index));
    runner.start(operation(file, ...args), (outcome) => {
      const [error, value] = 'error' in outcome ? [outcome.error] : [null, outcome.value];
      if (fields !== undefined) callback(error, value ?? 0, args[0]);
      else if (value === undefined) callback(error);
      else callback(error, value);
    });
  };
  // Copy the hidden symbol that tells `promisify` how to name a callback's multiple results.
  const real = Reflect.get(realFs, name) as object;
  for (const key of fields ? Object.getOwnPropertySymbols(real) : []) Reflect.set(start, key, Reflect.get(real, key));
  return Object.defineProperty(start, 'name', { value: name });
}

function rethrow(error: Error | null): void {
  if (error !== null) throw error;
}

function callbackFunctions(system: FileSystem, nativeRealpath: FileOperations[string]): Functions {
  const functions: Functions = {};
  for (const [name, operation] of Object.entries(operationsOf(system, 'callback')))
    functions[name] = withCallback(system, name, operation);
  Object.assign(functions['realpath']!, { native: withCallback(system, 'realpath', nativeRealpath) });
  const exists: Callable = (path, callback) => {
    checkType('cb', callback, 'function');
    try {
      functions['access']!(path, (error: unknown) => (callback as Callable)(error === null));
    } catch {
      (callback as Callable)(false);
    }
  };
  return {
    ...functions,
    close: (fd, callback = rethrow) => functions['close']!(fd, callback),
    exists: Object.assign(exists, {
      [promisify.custom]: (path: unknown) => new Promise((resolve) => void exists(path, resolve)),
    }),
  };
}

function promiseFunctions({ runner }: FileSystem, operations: FileOperations, fs: typeof realFs): Functions {
  const perform = async (name: string, ...args: readonly unknown[]): Promise<unknown> =>
    runner.promise(operations[name]!(...args));
  const functions: Functions = {};
  for (const name of Object.keys(operations).filter((each) => each in realFs.promises)) {
    const takesHandle = ['readFile', 'writeFile', 'appendFile'].includes(name);
    functions[name] = async (file, ...args) =>
      perform(name, takesHandle && file instanceof FileHandle ? file.fd : pathOf(file), ...args);
  }
  return {
    ...functions,
    open: async (...args) => new FileHandle(fs, perform, (await perform('open', ...args)) as number),
  };
}

/** Node's own stream class, configured to call the simulated process's `fs` functions. */
function streamClass(real: typeof realFs.ReadStream | typeof realFs.WriteStream, fs: object): Callable {
  // graceful-fs calls these constructors on objects of its own.
  function Stream(this: unknown, path: unknown, given: unknown): unknown {
    const options = optionsOf(given);
    const create = (changes: object): realFs.ReadStream =>
      (Reflect.apply(real, this, [path, { __proto__: options, ...changes }]) ?? this) as realFs.ReadStream;
    const { fd } = options;
    return fd instanceof FileHandle ? FileHandle.openStream(fd, create) : create({ fs: options['fs'] ?? fs });
  }
  return Object.assign(Stream, { prototype: real.prototype });
}

export function createFs(process: ProcessContext): object {
  const system = new FileSystem(process);
  const promised = operationsOf(system, 'promise');
  const fs = copyModule(realFs, {
    ...blockingFunctions(system, promised['realpath']!),
    ...callbackFunctions(system, promised['realpath']!),
    // Node has no `lchmod` on Linux, and packages check whether it exists.
    lchmod: undefined,
    lchmodSync: undefined,
  });
  const ReadStream = streamClass(realFs.ReadStream, fs);
  const WriteStream = streamClass(realFs.WriteStream, fs);
  return Object.assign(fs, {
    Dir,
    ReadStream,
    WriteStream,
    FileReadStream: ReadStream,
    FileWriteStream: WriteStream,
    createReadStream: (path: unknown, options: unknown) => ReadStream(path, options),
    createWriteStream: (path: unknown, options: unknown) => WriteStream(path, options),
    promises: { ...promiseFunctions(system, promised, fs), constants: realFs.constants },
  });
}
