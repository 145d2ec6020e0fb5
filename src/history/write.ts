import { createWriteStream } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { formatEdnHistory } from './formats/edn/format-edn.ts';
import type { History } from './history.ts';
import { WriteError } from '../support/write-atomically.ts';
import { locate } from './history-error.ts';
import { formatOperation } from './json/exact-json.ts';

const CHUNK_LENGTH = 256 * 1024;

/**
 * Writes a history as JSON lines, compressed if the path ends in `.gz`. The write is atomic: the data goes to a
 * `.partial` file, which is then renamed.
 *
 * @throws HistoryError for a value that JSON can't represent; WriteError if the disk is full
 *
 * @example
 * ```ts
 * import { readHistory, writeHistory } from 'capcheck';
 *
 * await writeHistory('history.jsonl.gz', await readHistory('history.edn'));
 * ```
 */
export function writeHistory(path: string, history: History): Promise<void> {
  return writeLines(path, formatJsonLines(history));
}

/**
 * Writes a history as EDN, one map on each line, in the format of Jepsen, Knossos and Elle; otherwise like
 * `writeHistory`.
 *
 * @throws HistoryError for a value that EDN can't represent
 */
export function writeEdnHistory(path: string, history: History): Promise<void> {
  return writeLines(path, formatEdnHistory(history));
}

function* formatJsonLines(history: History): Generator<string> {
  for (const [operation, entry] of history.operations.entries()) {
    try {
      yield formatOperation(entry);
    } catch (error) {
      throw locate(error, { operation });
    }
  }
}

async function writeLines(path: string, lines: Iterable<string>): Promise<void> {
  const partial = `${path}.partial`;
  const file = createWriteStream(partial);
  try {
    const text = Readable.from(joinLines(lines));
    await (path.endsWith('.gz') ? pipeline(text, createGzip(), file) : pipeline(text, file));
    await rename(partial, path);
  } catch (error) {
    await rm(partial, { force: true });
    throw locate(WriteError.of(path, error), { file: path });
  }
}

/** Joins lines into larger chunks, for fewer writes. */
function* joinLines(lines: Iterable<string>): Generator<string> {
  let piece = '';
  for (const line of lines) {
    piece += `${line}\n`;
    if (piece.length < CHUNK_LENGTH) continue;
    yield piece;
    piece = '';
  }
  yield piece;
}
