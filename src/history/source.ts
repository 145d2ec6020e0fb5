import { createReadStream, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline, type Readable } from 'node:stream';
import { HistoryError } from './history-error.ts';
import { type OpenedSource, openChunks } from './input.ts';
import { etcdReportFiles } from './run-folder.ts';

/** The path of the process's standard input. */
export const STANDARD_INPUT = '/dev/stdin';

const CHUNK_BYTES = 1024 * 1024;

/** Messages by system error code. */
const PROBLEMS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EISDIR: 'is a directory; expected a history file',
  EACCES: 'permission denied',
  Z_BUF_ERROR: 'the file is truncated: unexpected end of gzip data',
};

/** A file path (`.gz` files are decompressed), an etcd robustness report's path, or a stream of bytes or text. */
export type Source = string | Readable;

/** Whether a path can be read more than once. The second reader of a pipe would get only what the first one left. */
export function isRegularFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

/** The name of a source for messages. */
export function sourceName(source: Source): string {
  return typeof source === 'string' ? source : '<stream>';
}

/**
 * @param live the bytes of a source that is still being written. An empty chunk is a pause, which ends the head early.
 * @throws HistoryError (immediately, or while the chunks are read) if the source can't be read or decompressed
 */
export async function openSource(
  source: Source,
  live?: AsyncIterable<Buffer>,
  encoding?: string,
): Promise<OpenedSource> {
  const opened = await openChunks(readChunks(source, live), encoding);
  return { ...opened, size: live === undefined ? sizeOf(source) : undefined };
}

function sizeOf(source: Source): number | undefined {
  if (typeof source !== 'string' || source.endsWith('.gz')) return undefined;
  const stats = statSync(source);
  return stats.isFile() ? stats.size : undefined;
}

async function* readChunks(source: Source, live: AsyncIterable<Buffer> | undefined): AsyncGenerator<Buffer> {
  try {
    for await (const chunk of live ?? chunksOf(source)) yield typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
  } catch (error) {
    throw isSystemError(error) ? new HistoryError(problemOf(error)) : error;
  }
}

function problemOf({ code = '', message }: NodeJS.ErrnoException): string {
  if (message === 'incorrect header check') return 'is not gzip-compressed, although its name ends in .gz';
  if (code === 'Z_DATA_ERROR') return `is corrupt and can't be decompressed: ${message}`;
  return PROBLEMS[code] ?? `can't be read: ${message}`;
}

function chunksOf(source: Source): AsyncIterable<Buffer | string> {
  if (typeof source !== 'string') return source as AsyncIterable<Buffer | string>;
  // The standard input of Node's child processes is a socket, which can't be opened by name.
  if (source === STANDARD_INPUT && statSync(source).isSocket())
    return createReadStream('', { fd: 0, highWaterMark: CHUNK_BYTES });
  const clients = etcdReportFiles(source);
  if (clients.length > 0) return readFiles(clients);
  if (!source.endsWith('.gz')) return readFile(source);
  const file = createReadStream(source, { highWaterMark: CHUNK_BYTES });
  // Loaded here, so that a check of a plain file starts sooner.
  const { createGunzip } = process.getBuiltinModule('node:zlib');
  // The callback can ignore errors, because they also reach whoever reads the returned stream.
  return pipeline(file, createGunzip({ chunkSize: CHUNK_BYTES }), () => undefined);
}

/** Reads a file into one reused buffer: a new buffer per chunk would dominate the memory use for large files. */
async function* readFile(path: string): AsyncGenerator<Buffer> {
  const file = await open(path);
  try {
    const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    // Read regular files at explicit positions. On macOS, all descriptors for /dev/stdin share one offset, so a second
    // reader would not start at the beginning.
    const isSeekable = (await file.stat()).isFile();
    for (let position = 0; ;) {
      const { bytesRead } = await file.read(buffer, 0, CHUNK_BYTES, isSeekable ? position : null);
      if (bytesRead === 0) return;
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await file.close();
  }
}

async function* readFiles(paths: readonly string[]): AsyncGenerator<Buffer | string> {
  for (const path of paths) {
    yield* readFile(path);
    yield '\n';
  }
}

function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'code' in error;
}
