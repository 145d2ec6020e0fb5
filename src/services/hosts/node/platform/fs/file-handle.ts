import { EventEmitter } from 'node:events';
import type * as Fs from 'node:fs';
import { createInterface, type Interface } from 'node:readline';
import { Readable } from 'node:stream';
import { callbackify } from 'node:util';
import { codedError } from '../node-errors.ts';
import { type Options, optionsOf } from './arguments.ts';

const DEFAULT_READ_BYTES = 16_384;

/**
 * The asynchronous forms of `read` and `write` also return their buffer.
 *
 * The property names for the count and the buffer in each function's result.
 */
export const TRANSFERS: Readonly<Record<string, readonly [count: string, buffer: string]>> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};

/** Maps each `FileHandle` method to the `fs` function that it calls. */
const METHODS = {
  ...Object.fromEntries(
    ['chmod', 'chown', 'datasync', 'stat', 'sync', 'truncate', 'utimes'].map((name) => [name, `f${name}`]),
  ),
  ...Object.fromEntries(['readFile', 'writeFile', ...Object.keys(TRANSFERS)].map((name) => [name, name])),
  appendFile: 'writeFile',
};

/** Calls a function of `fs` by its name. */
type Perform = (name: string, ...args: readonly unknown[]) => Promise<unknown>;

/**
 * Normalizes the arguments after the descriptor so that the buffer comes first. `read` also accepts the buffer as an
 * option, or no buffer at all.
 */
export function withBufferFirst(name: string, args: readonly unknown[]): readonly unknown[] {
  const [first] = args;
  if (name !== 'read' || ArrayBuffer.isView(first) || (first !== undefined && typeof first !== 'object')) return args;
  return [(first as Options | undefined)?.['buffer'] ?? Buffer.alloc(DEFAULT_READ_BYTES), first];
}

/** The result of `fs.promises.open`. */
export class FileHandle extends EventEmitter {
  readonly #fs: typeof Fs;
  readonly #perform: Perform;
  readonly #calls = new Set<Promise<unknown>>();
  #fd: number;
  #closing: Promise<unknown> | undefined = undefined;

  static {
    for (const [method, name] of Object.entries(METHODS))
      Reflect.set(this.prototype, method, function (this: FileHandle, ...args: unknown[]) {
        return this.#call(name, withBufferFirst(name, args));
      });
  }

  constructor(fs: typeof Fs, perform: Perform, fd: number) {
    super();
    this.#fs = fs;
    this.#perform = perform;
    this.#fd = fd;
  }

  /** Node's streams accept only Node's own `FileHandle`, so `create` receives options that emulate this handle. */
  static openStream(handle: FileHandle, create: (options: object) => Fs.ReadStream): Fs.ReadStream {
    const close = callbackify((_fd: number) => (release(), handle.close()));
    const stream = create({ fd: handle.fd, fs: { __proto__: handle.#fs, close } });
    let release: () => void;
    void handle.#keepOpen(new Promise<void>((resolve) => (release = resolve)));
    handle.on('close', () => stream.close());
    return stream;
  }

  get fd(): number {
    return this.#fd;
  }

  /** Closes the file once pending calls have finished. As in Node, `close` is bound to its handle. */
  readonly close = async (): Promise<void> => {
    if (this.#closing === undefined) {
      this.#closing = this.#closeWhenIdle();
      this.emit('close');
    }
    await this.#closing;
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  createReadStream(options?: unknown): Fs.ReadStream {
    return this.#fs.createReadStream(undefined as never, { ...optionsOf(options), fd: this } as never);
  }

  createWriteStream(options?: unknown): Fs.WriteStream {
    return this.#fs.createWriteStream(undefined as never, { ...optionsOf(options), fd: this } as never);
  }

  readLines(options?: unknown): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  readableWebStream({ autoClose = false }: { autoClose?: boolean } = {}): unknown {
    return Readable.toWeb(this.createReadStream({ autoClose }), { type: 'bytes' });
  }

  async #closeWhenIdle(): Promise<unknown> {
    while (this.#calls.size > 0) await Promise.allSettled(this.#calls);
    const fd = this.#fd;
    this.#fd = -1;
    return this.#perform('close', fd);
  }

  async #call(name: string, args: readonly unknown[]): Promise<unknown> {
    if (this.#fd === -1) throw Object.assign(codedError('EBADF', 'file closed'), { syscall: name });
    const result = await this.#keepOpen(this.#perform(name, this.#fd, ...args));
    const fields = TRANSFERS[name];
    return fields === undefined ? result : { __proto__: null, [fields[0]]: result, [fields[1]]: args[0] };
  }

  #keepOpen(work: Promise<unknown>): Promise<unknown> {
    this.#calls.add(work);
    return work.finally(() => this.#calls.delete(work));
  }
}
