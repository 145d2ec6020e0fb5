import { isUtf8 } from 'node:buffer';
import { createReadStream, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { HistoryError, type HistoryPlace } from './history-error.ts';
import { etcdReportFiles } from './run-folder.ts';

/** The path of the process's standard input. */
export const STANDARD_INPUT = '/dev/stdin';

const CHUNK_BYTES = 1024 * 1024;
const HEAD_BYTES = 64 * 1024;
const BYTE_ORDER_MARK = Buffer.from([0xef, 0xbb, 0xbf]);

/** Messages by system error code. */
const PROBLEMS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EISDIR: 'is a directory; expected a history file',
  EACCES: 'permission denied',
  Z_BUF_ERROR: 'the file is truncated: unexpected end of gzip data',
};

/** The path of a file (decompressed if its name ends in `.gz`), that of an etcd robustness report, or a stream of bytes or text. */
export type Source = string | Readable;

interface OpenedSource {
  /** In bytes; undefined for compressed files and streams. */
  readonly size: number | undefined;
  /** The first 65,536 bytes or more (fewer if the source is shorter, or pauses), without a byte order mark. */
  readonly head: Buffer;
  /** All bytes, including the first ones. A chunk may be overwritten by the next one. */
  readonly chunks: AsyncIterable<Buffer>;
  /** Closes a source whose chunks were never read. */
  close(): Promise<unknown>;
}

/** Whether a path can be read more than once. The second reader of a pipe would get only what the first one left. */
export function isRegularFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

/** The name of a source for messages. */
export function nameOf(source: Source): string {
  return typeof source === 'string' ? source : '<stream>';
}

/**
 * @param live the bytes of a source that is still being written. An empty chunk is a pause, which ends the head early.
 * @throws HistoryError (immediately, or while the chunks are read) if the source can't be read or decompressed
 */
export async function openSource(source: Source, live?: AsyncIterable<Buffer>): Promise<OpenedSource> {
  const rest = readChunks(source, live);
  const pieces: Buffer[] = [];
  let held = 0;
  while (held < HEAD_BYTES) {
    const next = await rest.next();
    if (next.done === true || (next.value.length === 0 && hasLine(pieces))) break;
    pieces.push(Buffer.from(next.value));
    held += next.value.length;
  }
  const bytes = Buffer.concat(pieces);
  const head = bytes.subarray(0, 3).equals(BYTE_ORDER_MARK) ? bytes.subarray(3) : bytes;
  return {
    size: live === undefined ? sizeOf(source) : undefined,
    head,
    chunks: prepend(head, rest),
    close: () => rest.return(undefined),
  };
}

/** Whether the bytes have a complete line that is not blank, from which the format can be detected. */
function hasLine(pieces: readonly Buffer[]): boolean {
  return Buffer.concat(pieces).toString('latin1').trimStart().includes('\n');
}

function sizeOf(source: Source): number | undefined {
  if (typeof source !== 'string' || source.endsWith('.gz')) return undefined;
  const stats = statSync(source);
  return stats.isFile() ? stats.size : undefined;
}

async function* prepend(head: Buffer, rest: AsyncGenerator<Buffer>): AsyncGenerator<Buffer> {
  try {
    yield head;
    yield* rest;
  } finally {
    // A reader may stop at the head, and `rest` holds the file open.
    await rest.return(undefined);
  }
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
  // The consumer of the stream receives errors.
  return pipeline(file, createGunzip({ chunkSize: CHUNK_BYTES }), () => undefined);
}

/** Reads a file into one reused buffer: a new buffer per chunk would dominate the memory use for large files. */
async function* readFile(path: string): AsyncGenerator<Buffer> {
  const file = await open(path);
  try {
    const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    // On macOS, all descriptors of /dev/stdin share one offset, so a second reader would not start at the beginning.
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

const NEWLINE = 10;
const OPERATION_LIMIT_MEBIBYTES = 32;

/** Whole lines of a file. `ended` is false for a last line without a newline, which may be truncated. */
interface LineBlock {
  readonly bytes: Buffer;
  readonly ended: boolean;
}

/** Splits a stream of bytes at newlines. The text after the last newline is a separate block. */
export async function* lineBlocks(chunks: AsyncIterable<Buffer>): AsyncGenerator<LineBlock> {
  let pieces: Buffer[] = [];
  let held = 0;
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf(NEWLINE) + 1;
    let start = 0;
    if (end > 0 && held > 0) {
      start = chunk.indexOf(NEWLINE) + 1;
      yield { bytes: Buffer.concat([...pieces, chunk.subarray(0, start)]), ended: true };
      pieces = [];
      held = 0;
    }
    if (end > start) yield { bytes: chunk.subarray(start, end), ended: true };
    pieces.push(Buffer.from(chunk.subarray(end)));
    held += chunk.length - end;
    rejectLongOperation(held);
  }
  if (held > 0) yield { bytes: Buffer.concat(pieces), ended: false };
}

/**
 * Limits the length of an operation, because parsed data can take thirty times the memory of its text.
 *
 * @param length characters or bytes of an operation that is not complete yet
 * @throws HistoryError if it is too long
 */
export function rejectLongOperation(length: number, place?: HistoryPlace): void {
  if (isLongOperation(length))
    throw new HistoryError(`an operation is longer than ${OPERATION_LIMIT_MEBIBYTES} MiB`, place);
}

/** @param length characters or bytes */
export function isLongOperation(length: number): boolean {
  return length > OPERATION_LIMIT_MEBIBYTES * 2 ** 20;
}

/** Calls `take` with each line, without its newline, and its number. Skips blank lines. */
export async function forEachLine(
  chunks: AsyncIterable<Buffer>,
  take: (text: string, line: number, ended: boolean) => void,
): Promise<void> {
  let line = 0;
  for await (const { bytes, ended } of lineBlocks(chunks)) {
    for (let start = 0; start < bytes.length;) {
      const newline = bytes.indexOf(NEWLINE, start);
      const end = newline < 0 ? bytes.length : newline;
      const text = decodeLine(bytes, start, end, ++line);
      if (text !== '') take(text, line, ended);
      start = end + 1;
    }
  }
}

/** @throws HistoryError if the bytes are not UTF-8 */
export function decodeLine(bytes: Buffer, start: number, end: number, line: number): string {
  const text = bytes.toString('utf8', start, end);
  if (text.includes('\uFFFD') && !isUtf8(bytes.subarray(start, end))) throw new HistoryError('is not UTF-8', { line });
  return text.trim();
}

/**
 * Decodes the chunks of a file. A character may be split between two chunks.
 *
 * @param line current line of the reader, for messages
 * @throws HistoryError if the bytes are not UTF-8
 */
export async function* decodeText(chunks: AsyncIterable<Buffer>, line: () => number): AsyncGenerator<string> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  const decode = (chunk?: Buffer): string => {
    try {
      return chunk === undefined ? decoder.decode() : decoder.decode(chunk, { stream: true });
    } catch {
      throw new HistoryError('is not UTF-8, on this line or a later one', { line: line() });
    }
  };
  for await (const chunk of chunks) yield decode(chunk);
  yield decode();
}
