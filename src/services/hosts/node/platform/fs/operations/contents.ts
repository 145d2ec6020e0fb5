// The functions of `fs` that read and write files.
import { constants } from 'node:fs';
import { File } from '../../../../files/inode.ts';
import { integerOf, invalidArgumentValue, throwIfAborted } from '../../node-errors.ts';
import {
  booleanOf,
  bufferOf,
  bufferRangeOf,
  buffersOf,
  dataAsBuffer,
  descriptorOf,
  filePositionOf,
  flagsOf,
  modeOf,
  optionsOf,
  pathOf,
} from '../arguments.ts';
import type { FileSystem } from '../file-system.ts';
import { type FileOperations, type Steps, systemCall } from '../steps.ts';

/** The maximum bytes per system call in `readFile` and `fs.promises.writeFile`. */
const CHUNK_BYTES = 512 * 1024;
const UNKNOWN_SIZE_CHUNK_BYTES = 64 * 1024;

export type Form = 'blocking' | 'callback' | 'promise';

const sizeOf = (given: unknown = 0): number => Math.max(0, integerOf('len', given, Number.MIN_SAFE_INTEGER));
const fileOf = (given: unknown): string | number => (typeof given === 'number' ? descriptorOf(given) : pathOf(given));

function* checkAborted(signal: AbortSignal | undefined): Steps {
  if (signal?.aborted !== true) return;
  // Yield once so that the abort error goes to the callback. Errors before the first step are thrown synchronously.
  yield { awaited: undefined };
  throwIfAborted(signal);
}

function iteratorOf(data: unknown): (() => Iterator<unknown> | AsyncIterator<unknown>) | undefined {
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return undefined;
  const iterable = data as Partial<Iterable<unknown> & AsyncIterable<unknown>>;
  return iterable[Symbol.asyncIterator]?.bind(data) ?? iterable[Symbol.iterator]?.bind(data);
}

function* forEach(iterator: Iterator<unknown> | AsyncIterator<unknown>, use: (item: unknown) => Steps): Steps {
  for (let next; (next = (yield { awaited: iterator.next() }) as IteratorResult<unknown>).done !== true;)
    try {
      yield* use(yield { awaited: next.value });
    } catch (error) {
      yield { awaited: iterator.return?.() };
      throw error;
    }
}

export function contentOperations(system: FileSystem, form: Form): FileOperations {
  function* readFile(file: unknown, given: unknown): Steps<Buffer | string> {
    const options = optionsOf(given);
    if (options['buffer'] !== undefined) system.process.abort('the "buffer" option of fs.readFile cannot be simulated');
    const signal = form === 'blocking' ? undefined : options.signal;
    yield* checkAborted(signal);
    const bytes = yield* system.using(fileOf(file), flagsOf(options['flag']), 0o666, function* (fd) {
      // Like Node, read only up to the file's initial size, even if it grows meanwhile.
      let left = yield* systemCall('fstat', [], () => {
        const inode = system.descriptors.inodeOf(fd);
        return inode instanceof File && inode.size > 0 ? inode.size : Infinity;
      });
      const chunks: Buffer[] = [];
      while (left > 0 && chunks.at(-1)?.length !== 0) {
        throwIfAborted(signal);
        const chunk = Buffer.allocUnsafe(left === Infinity ? UNKNOWN_SIZE_CHUNK_BYTES : Math.min(left, CHUNK_BYTES));
        const count = yield* system.read(fd, chunk);
        chunks.push(chunk.subarray(0, count));
        left -= count;
      }
      return Buffer.concat(chunks);
    });
    return options.encoding ? bytes.toString(options.encoding as BufferEncoding) : bytes;
  }

  function* writeFile(flag: string, file: unknown, data: unknown, given: unknown): Steps {
    const options = optionsOf(given);
    const signal = form === 'blocking' ? undefined : options.signal;
    const chunkBytes = form === 'promise' ? CHUNK_BYTES : Infinity;
    // With a FileHandle, Node accepts the option but doesn't sync.
    const flushes = booleanOf(options, 'flush') && !(form === 'promise' && typeof file === 'number');
    const source = (form === 'promise' ? iteratorOf(data) : undefined) ?? dataAsBuffer(data, options.encoding);
    yield* checkAborted(signal);
    yield* system.using(
      fileOf(file),
      flagsOf(options['flag'] || flag),
      modeOf(options['mode'] ?? 0o666),
      function* (fd) {
        function* writeAll(part: unknown): Steps {
          const bytes = dataAsBuffer(part, options.encoding);
          for (let start = 0; start < bytes.length;) {
            throwIfAborted(signal);
            start += yield* system.write(fd, [bytes.subarray(start, start + chunkBytes)]);
          }
        }
        yield* typeof source === 'function' ? forEach(source(), writeAll) : writeAll(source);
        if (flushes) yield* system.sync(fd);
      },
    );
  }

  return {
    readFile,
    writeFile: (file, data, options) => writeFile('w', file, data, options),
    appendFile: (file, data, options) => writeFile('a', file, data, options),
    open: (path, flags, mode) => system.open(pathOf(path), flagsOf(flags), modeOf(mode ?? 0o666)),
    close: (fd) => system.close(descriptorOf(fd)),
    fsync: (fd) => system.sync(descriptorOf(fd)),
    fdatasync: (fd) => system.sync(descriptorOf(fd), 'fdatasync'),
    ftruncate: (fd, size) => system.truncate(descriptorOf(fd), sizeOf(size)),
    truncate(file, given) {
      const size = sizeOf(given);
      return system.using(fileOf(file), constants.O_RDWR, 0, (fd) => system.truncate(fd, size));
    },
    *read(given, buffer, ...range) {
      const fd = descriptorOf(given);
      if (bufferOf(buffer).length === 0 && Number(range[1]) > 0)
        throw invalidArgumentValue('buffer', buffer, 'is empty and cannot be written');
      const [target, position] = bufferRangeOf(buffer, range);
      if (target.length === 0) return 0;
      const start = integerOf('position', typeof position === 'bigint' ? Number(position) : (position ?? -1), -1);
      return yield* system.read(fd, target, filePositionOf(start));
    },
    readv(given, views, position) {
      const fd = descriptorOf(given);
      const buffers = buffersOf(views);
      return systemCall('read', [], () => {
        const all = Buffer.concat(buffers);
        const count = system.descriptors.read(fd, all, filePositionOf(position));
        return buffers.reduce((start, buffer) => start + all.copy(buffer, 0, start, count), 0);
      });
    },
    *write(fd, data, ...range) {
      if (form === 'promise' && ArrayBuffer.isView(data) && data.byteLength === 0) return 0;
      const [bytes, position] =
        typeof data === 'string' ? [dataAsBuffer(data, range[1]), range[0]] : bufferRangeOf(data, range);
      return yield* system.write(descriptorOf(fd), [bytes], filePositionOf(position));
    },
    *writev(given, views, position) {
      const fd = descriptorOf(given);
      const buffers = buffersOf(views);
      return buffers.length === 0 ? 0 : yield* system.write(fd, buffers, filePositionOf(position));
    },
  };
}
