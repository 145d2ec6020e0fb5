import { AsyncResource } from 'node:async_hooks';
import realFs, { type PathLike } from 'node:fs';
import { countOf } from '../../../../history/text/plain-text.ts';
import { File, type Volume } from '../../../../simulation/volume.ts';
import type { ProcessContext } from '../../process/context.ts';
import { stepForWrite } from '../../process/steps.ts';
import { fileError } from './errors.ts';
import { noteFileEvent } from './file-events.ts';
import { volumeOf } from './overlay-volume.ts';
import { type PathOperations, statsOf } from './paths.ts';

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY, COPYFILE_EXCL } = realFs.constants;
/** Far from real descriptors, so that one which leaks to the real `fs` touches no real file. */
const FIRST_DESCRIPTOR = 1_000_000;

type Position = number | bigint | null | undefined;
type Options =
  | BufferEncoding
  | { readonly encoding?: BufferEncoding | null; readonly flag?: string; readonly flush?: boolean }
  | null;
interface Range {
  readonly offset?: number | null | undefined;
  readonly length?: number | null | undefined;
  readonly position?: Position;
}

interface OpenFile {
  readonly path: string;
  readonly flags: number;
  /** A buffer for a real file, and nothing for a directory. */
  readonly content: File | Buffer | undefined;
  position: number;
}

function parseFlags(flags: string | number): number {
  if (typeof flags === 'number') return flags;
  const flagIf = (letter: string, flag: number): number => (flags.includes(letter) ? flag : 0);
  const access = flagIf('+', O_RDWR) || (flags.includes('r') ? 0 : O_WRONLY);
  return (
    access |
    flagIf('w', O_CREAT | O_TRUNC) |
    flagIf('a', O_CREAT | O_APPEND) |
    flagIf('x', O_EXCL) |
    flagIf('s', O_SYNC)
  );
}

function optionsOf(options: Options | undefined): Exclude<Options, string | null> {
  return typeof options === 'string' ? { encoding: options } : (options ?? {});
}

function bufferOf(view: ArrayBufferView): Buffer {
  return Buffer.from(view.buffer, view.byteOffset, view.byteLength);
}

/** The part of a buffer and the position in the file that the arguments of `read` or `write` mean. */
function rangeOf(view: ArrayBufferView, [first, second, third]: readonly unknown[]): [Buffer, number | undefined] {
  const isObject = typeof first === 'object' && first !== null;
  const { offset, length, position } = (isObject ? first : { offset: first, length: second, position: third }) as Range;
  const bytes = bufferOf(view)
    .subarray(offset ?? 0)
    .subarray(0, length ?? undefined);
  return [bytes, positionOf(position)];
}

function positionOf(position: unknown): number | undefined {
  return (typeof position === 'number' || typeof position === 'bigint') && position >= 0 ? Number(position) : undefined;
}

/** The synchronous functions of `fs` that work on contents. Each has Node's name without `Sync`, and its parameters. */
export class FileOperations {
  readonly #process: ProcessContext;
  readonly #volume: Volume;
  readonly #paths: PathOperations;
  readonly #open = new Map<number, OpenFile>();
  #nextDescriptor = FIRST_DESCRIPTOR;

  constructor(process: ProcessContext, paths: PathOperations) {
    this.#process = process;
    this.#volume = volumeOf(process);
    this.#paths = paths;
  }

  open(given: PathLike, givenFlags?: string | number | null): number {
    const path = this.#paths.absolute(given);
    const flags = parseFlags(givenFlags ?? 'r');
    const entry = flags & O_CREAT ? this.#volume.find(path) : this.#paths.existing(given, 'open');
    if (entry === undefined) this.#paths.requireParent(given, 'open');
    else if (flags & O_EXCL) throw fileError('EEXIST', 'open', String(given));
    let content: OpenFile['content'] = entry instanceof File ? entry : undefined;
    if (flags & (O_WRONLY | O_RDWR | O_CREAT)) {
      if (entry === 'directory') throw fileError('EISDIR', 'open', String(given));
      content = this.#volume.writable(path);
      if (entry === undefined) noteFileEvent(this.#process, (name) => `create ${name(path)}`);
      if (flags & O_TRUNC && content.size > 0) this.#truncate(path, content, 0);
    } else if (entry === 'real-file') content = realFs.readFileSync(path);
    this.#open.set(this.#nextDescriptor, { path, flags, content, position: 0 });
    return this.#nextDescriptor++;
  }

  close(fd: number): void {
    if (!this.#open.delete(fd) && !isOutput(fd)) throw fileError('EBADF', 'close');
  }

  read(fd: number, target: ArrayBufferView, ...range: unknown[]): number {
    const [bytes, position] = rangeOf(target, range);
    const file = this.#descriptor(fd, 'read');
    const count = contentOf(file)
      .subarray(position ?? file.position)
      .copy(bytes);
    if (position === undefined) file.position += count;
    return count;
  }

  write(fd: number, data: ArrayBufferView | string, ...range: unknown[]): number {
    const encoding = typeof range[1] === 'string' ? (range[1] as BufferEncoding) : undefined;
    const [bytes, position] =
      typeof data === 'string' ? [Buffer.from(data, encoding), positionOf(range[0])] : rangeOf(data, range);
    if (isOutput(fd)) {
      this.#process.log(fd === 1 ? 'stdout' : 'stderr', bytes.toString());
      return bytes.length;
    }
    stepForWrite(bytes.length);
    const [file, content] = this.#writable(fd, 'write');
    const start = file.flags & O_APPEND ? content.size : (position ?? file.position);
    content.write(start, bytes);
    noteFileEvent(this.#process, (name) => `write ${name(file.path)}: ${countOf(bytes.length, 'byte')} at ${start}`);
    if (position === undefined) file.position = start + bytes.length;
    if (file.flags & O_SYNC) this.fsync(fd);
    return bytes.length;
  }

  writev(fd: number, buffers: readonly ArrayBufferView[], position?: Position): number {
    return this.write(fd, Buffer.concat(buffers.map(bufferOf)), { position });
  }

  fstat(fd: number): realFs.Stats | undefined {
    if (isOutput(fd)) return statsOf(undefined);
    const { content, path } = this.#descriptor(fd, 'fstat');
    return content instanceof File ? statsOf(content) : this.#paths.stat(path);
  }

  ftruncate(fd: number, size = 0): void {
    const [{ path }, content] = this.#writable(fd, 'ftruncate');
    this.#truncate(path, content, size);
  }

  fsync(fd: number): void {
    this.#process.machine.disk.syncNow(...this.#logsToSync(fd));
    this.#noteSync(fd, '');
  }

  /** Like `fsync`, but takes the disk's time. */
  startSync(fd: number, done: () => void): void {
    const process = this.#process;
    const later = AsyncResource.bind(() => {
      process.handles.delete(later);
      if (process.isAlive) process.after(0, done);
    });
    process.handles.add(later);
    process.machine.disk.sync(...this.#logsToSync(fd)).onResolved(later);
    this.#noteSync(fd, ' begins');
  }

  readFile(source: PathLike | number, options?: Options): Buffer | string {
    const { encoding, flag = 'r' } = optionsOf(options);
    return this.#using(source, flag, (fd) => {
      const file = this.#descriptor(fd, 'read');
      const bytes = contentOf(file).subarray(file.position);
      file.position += bytes.length;
      return encoding ? bytes.toString(encoding) : Buffer.from(bytes);
    });
  }

  writeFile(target: PathLike | number, data: ArrayBufferView | string, options?: Options): void {
    const { encoding, flag = 'w', flush = false } = optionsOf(options);
    const bytes = typeof data === 'string' ? Buffer.from(data, encoding ?? undefined) : bufferOf(data);
    this.#using(target, flag, (fd) => {
      this.write(fd, bytes);
      if (flush) this.fsync(fd);
    });
  }

  appendFile(target: PathLike | number, data: ArrayBufferView | string, options?: Options): void {
    this.writeFile(target, data, { flag: 'a', ...optionsOf(options) });
  }

  copyFile(from: PathLike, to: PathLike, mode = 0): void {
    this.writeFile(to, this.readFile(from), { flag: mode & COPYFILE_EXCL ? 'wx' : 'w' });
  }

  truncate(path: PathLike, size = 0): void {
    this.#using(path, 'r+', (fd) => this.ftruncate(fd, size));
  }

  #truncate(path: string, content: File, size: number): void {
    content.truncate(size);
    noteFileEvent(this.#process, (name) => `truncate ${name(path)} to ${countOf(size, 'byte')}`);
  }

  #noteSync(fd: number, suffix: string): void {
    if (!isOutput(fd)) noteFileEvent(this.#process, (name) => `sync ${name(this.#open.get(fd)!.path)}${suffix}`);
  }

  #using<T>(file: PathLike | number, flag: string, action: (fd: number) => T): T {
    if (typeof file === 'number') return action(file);
    const fd = this.open(file, flag);
    try {
      return action(fd);
    } finally {
      this.close(fd);
    }
  }

  #descriptor(fd: number, syscall: string): OpenFile {
    const file = this.#open.get(fd);
    if (file === undefined) throw fileError('EBADF', syscall);
    return file;
  }

  #writable(fd: number, syscall: string): [OpenFile, File] {
    const file = this.#descriptor(fd, syscall);
    if (!(file.flags & (O_WRONLY | O_RDWR))) throw fileError('EBADF', syscall);
    return [file, file.content as File];
  }

  #logsToSync(fd: number): string[] {
    const content = isOutput(fd) ? undefined : this.#descriptor(fd, 'fsync').content;
    return this.#volume.logsToSync(content instanceof File ? content : undefined);
  }
}

/** Loggers such as pino write to the descriptors of stdout and stderr. */
function isOutput(fd: number): boolean {
  return fd === 1 || fd === 2;
}

function contentOf({ content, flags }: OpenFile): Buffer {
  if (content === undefined) throw fileError('EISDIR', 'read');
  if (flags & O_WRONLY) throw fileError('EBADF', 'read');
  return content instanceof File ? content.bytes : content;
}
