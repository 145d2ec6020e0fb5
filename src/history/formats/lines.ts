import { concat, copyOf } from '../bytes.ts';
import { HistoryError, type HistoryPlace } from '../history-error.ts';

const NEWLINE = 10;
const OPERATION_LIMIT_MEBIBYTES = 32;
const STRICT_UTF8 = new TextDecoder('utf-8', { fatal: true });
const LENIENT_UTF8 = new TextDecoder();

/** Whole lines of a file. `ended` is false for a last line without a newline, which may be truncated. */
interface LineBlock {
  readonly bytes: Uint8Array;
  readonly ended: boolean;
}

/** Splits a stream of bytes at newlines. The text after the last newline is a separate block. */
export async function* lineBlocks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<LineBlock> {
  let pieces: Uint8Array[] = [];
  let held = 0;
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf(NEWLINE) + 1;
    let start = 0;
    if (end > 0 && held > 0) {
      start = chunk.indexOf(NEWLINE) + 1;
      yield { bytes: concat([...pieces, chunk.subarray(0, start)]), ended: true };
      pieces = [];
      held = 0;
    }
    if (end > start) yield { bytes: chunk.subarray(start, end), ended: true };
    pieces.push(copyOf(chunk.subarray(end)));
    held += chunk.length - end;
    rejectLongOperation(held);
  }
  if (held > 0) yield { bytes: concat(pieces), ended: false };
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
  chunks: AsyncIterable<Uint8Array>,
  take: (text: string, line: number, ended: boolean) => void,
): Promise<void> {
  let line = 0;
  for await (const { bytes, ended } of lineBlocks(chunks)) {
    // Decode the whole block at once. If it is ASCII, byte offsets equal character offsets, so lines can be sliced from
    // it.
    const block = LENIENT_UTF8.decode(bytes);
    const isAscii = block.length === bytes.length && !block.includes('\uFFFD');
    for (let start = 0; start < bytes.length;) {
      const newline = isAscii ? block.indexOf('\n', start) : bytes.indexOf(NEWLINE, start);
      const end = newline < 0 ? bytes.length : newline;
      line++;
      const text = (isAscii ? block.slice(start, end) : decodeLine(bytes, start, end, line)).trim();
      if (text !== '') take(text, line, ended);
      start = end + 1;
    }
  }
}

/** @throws HistoryError if the bytes are not UTF-8 */
export function decodeLine(bytes: Uint8Array, start: number, end: number, line: number): string {
  try {
    return STRICT_UTF8.decode(bytes.subarray(start, end));
  } catch {
    throw notUtf8('is not UTF-8').within({ line });
  }
}

/**
 * Decodes the chunks of a file. A character may be split between two chunks.
 *
 * @param line current line of the reader, for messages
 * @throws HistoryError if the bytes are not UTF-8
 */
export async function* decodeText(chunks: AsyncIterable<Uint8Array>, line: () => number): AsyncGenerator<string> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  const decode = (chunk?: Uint8Array): string => {
    try {
      return chunk === undefined ? decoder.decode() : decoder.decode(chunk, { stream: true });
    } catch {
      throw notUtf8('is not UTF-8, on this line or a later one').within({ line: line() });
    }
  };
  for await (const chunk of chunks) yield decode(chunk);
  // Nothing is left, or else half a character. An empty text would mean a pause.
  decode();
}

/** @param encoding an example; by default, that of spreadsheets on Windows in western countries */
export function notUtf8(problem: string, encoding = 'windows-1252'): HistoryError {
  return new HistoryError(
    `${problem}; save it as UTF-8, or name its encoding, as in --encoding ${encoding} (\`encoding\`)`,
    {},
    { readings: [{ flags: { encoding } }] },
  );
}

/**
 * Converts the chunks of a text to UTF-8.
 *
 * @throws HistoryError if the encoding is unknown, or the bytes are not in it
 */
export async function* inUtf8(chunks: AsyncIterable<Uint8Array>, encoding: string): AsyncGenerator<Uint8Array> {
  const encoder = new TextEncoder();
  try {
    const decoder = new TextDecoder(encoding, { fatal: true });
    for await (const chunk of chunks) yield encoder.encode(decoder.decode(chunk, { stream: true }));
    decoder.decode();
  } catch (error) {
    if (!(error instanceof RangeError || error instanceof TypeError)) throw error;
    throw new HistoryError(`can't be read with --encoding ${encoding}: ${error.message}`);
  }
}
