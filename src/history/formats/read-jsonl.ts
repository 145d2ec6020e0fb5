import { isComment, isPlainMessage, type RecordSink, type TableOptions } from './format.ts';
import { HistoryError } from '../history-error.ts';
import { LineScanner, NO_MATCH } from './line-scanner.ts';
import { forEachLine } from './lines.ts';
import { type LineFormat, readLines } from './rows.ts';
import { parseJson } from '../json/exact-json.ts';

const QUOTE = 34;

/** Reads one JSON document from each line. */
export function readJsonl(
  chunks: AsyncIterable<Uint8Array>,
  sink: RecordSink,
  options: TableOptions = {},
): Promise<void> {
  let hasStarted = false;
  return forEachLine(chunks, (text, line, ended) => {
    // Among the records, a message might be about an operation.
    if (isComment(text) || (!hasStarted && isPlainMessage(text))) return options.onRemark?.(line);
    hasStarted = true;
    sink(parseLine(text, line, ended), line);
  });
}

/** @throws HistoryError for a line that is not JSON; a last line without a newline was probably truncated */
export function parseLine(text: string, line: number, ended: boolean): unknown {
  try {
    return parseJson(text);
  } catch (error) {
    if (error instanceof HistoryError) throw error.within({ line });
    if (!ended) throw new HistoryError('the last line is truncated: it has no newline and is not valid JSON', { line });
    throw new HistoryError(`is not JSON: ${(error as Error).message}`, { line });
  }
}

/** JSON lines, with a byte-level fast path for typical lines. */
export const jsonLines: LineFormat = {
  scanner: (pairs) => new JsonLineScanner(pairs),
  parse: parseJson,
  read: (chunks, usual, sink, options) =>
    readLines(chunks, usual, (text, line, ended) => {
      const content = text.trim();
      if (isComment(content)) options?.onRemark?.(line);
      else if (content !== '') sink(parseLine(content, line, ended), line);
    }),
};

/** Scans a typical JSON line: `{"index":0,"time":0,"process":0,"type":"invoke","f":"read","value":null}`. */
export class JsonLineScanner extends LineScanner {
  constructor(pairs: boolean) {
    super(pairs, { field: (name) => `"${name}":`, type: (name) => `"${name}"`, null: 'null', separator: ',' });
  }

  protected readName(position: number): number {
    if (this.bytes[position] !== QUOTE) return NO_MATCH;
    this.fStart = position + 1;
    this.fEnd = this.findQuote(this.fStart);
    return this.fEnd > this.fStart ? this.fEnd + 1 : NO_MATCH;
  }
}
