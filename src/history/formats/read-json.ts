import { HistoryError } from '../history-error.ts';
import type { RecordSink } from './format.ts';
import { decodeText, rejectLongOperation } from './lines.ts';
import { parseLine } from './read-jsonl.ts';

const NEWLINE = 10;
const SPACE = 32;
const QUOTE = 34;
const COMMA = 44;
const BACKSLASH = 92;
const OPEN_BRACKET = 91;
const CLOSE_BRACKET = 93;
const OPEN_BRACE = 123;
const CLOSE_BRACE = 125;

/**
 * Reads the elements of a single JSON array, as elle-cli and similar tools write it, or concatenated objects, with any
 * line breaks. Only one element is in memory at a time.
 */
export async function readJsonArray(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const elements = new Elements(sink);
  for await (const text of decodeText(chunks, () => elements.line)) elements.take(text);
  elements.finish();
}

/** Splits an array at its top-level commas, or concatenated objects after their closing braces. */
class Elements {
  line = 1;
  readonly #sink: RecordSink;
  /** 0 at the top level, 1 between the brackets of the array, more within an element. */
  #depth = 0;
  #isSeries = false;
  #finished = false;
  #inString = false;
  #escaped = false;
  #count = 0;
  #element = '';
  #elementLine = 1;

  constructor(sink: RecordSink) {
    this.#sink = sink;
  }

  take(text: string): void {
    let start = 0;
    for (let position = 0; position < text.length; position++) {
      const code = text.charCodeAt(position);
      if (code === NEWLINE) this.line++;
      if (this.#inString) this.#scanString(code);
      else if (code <= SPACE) continue;
      else if (this.#depth === 0) {
        this.#open(code);
        start = this.#isSeries ? position : position + 1;
      } else if (this.#endsElement(code)) {
        this.#endElement(text.slice(start, this.#isSeries ? position + 1 : position), code);
        start = position + 1;
      }
    }
    if (this.#depth > 0) this.#element += text.slice(start);
    rejectLongOperation(this.#element.length, { line: this.#elementLine });
  }

  finish(): void {
    if (this.#depth === 0 && (this.#finished || this.#isSeries)) return;
    // The bracket that ends the array also lowers the depth, so any text that is left may hold the unclosed one.
    const line = lineOfStart(this.#element, this.#elementLine);
    if (this.#element.trim() === '' || (this.#depth === 1 && !this.#inString && !this.#element.trimEnd().endsWith(']')))
      throw new HistoryError('the file is truncated: the array is not closed', { line: this.line });
    throw new HistoryError('the operation that begins here is not closed, or the file is truncated', { line });
  }

  #scanString(code: number): void {
    if (this.#escaped) this.#escaped = false;
    else if (code === BACKSLASH) this.#escaped = true;
    else if (code === QUOTE) this.#inString = false;
  }

  #open(code: number): void {
    if (this.#finished) throw new HistoryError('unexpected content after the array', { line: this.line });
    if (code === OPEN_BRACE) {
      this.#isSeries = true;
      this.#depth = 2;
    } else if (code === OPEN_BRACKET && !this.#isSeries) this.#depth = 1;
    else throw new HistoryError('is neither a JSON array nor an object; expected "[" or "{"', { line: this.line });
    this.#elementLine = this.line;
  }

  /**
   * Whether a character ends an element: a top-level comma, the closing bracket of the array, or the closing brace of a
   * concatenated object.
   */
  #endsElement(code: number): boolean {
    if (this.#depth === 1 && (code === COMMA || code === CLOSE_BRACKET)) return true;
    if (code === QUOTE) this.#inString = true;
    else if (code === OPEN_BRACKET || code === OPEN_BRACE) this.#depth++;
    else if (code === CLOSE_BRACKET || code === CLOSE_BRACE) this.#depth--;
    if (this.#depth < 1) throw new HistoryError('unmatched closing brace', { line: this.line });
    return this.#isSeries && this.#depth === 1;
  }

  #endElement(rest: string, code: number): void {
    const text = this.#element + rest;
    const closes = code === CLOSE_BRACKET && !this.#isSeries;
    if (text.trim() !== '' || !closes || this.#count > 0) this.#parse(text);
    this.#element = '';
    this.#elementLine = this.line;
    if (closes) this.#finished = true;
    if (closes || this.#isSeries) this.#depth = 0;
  }

  #parse(text: string): void {
    const line = lineOfStart(text, this.#elementLine);
    if (text.trim() === '') throw new HistoryError('missing operation before or after a comma', { line });
    this.#count++;
    this.#sink(parseLine(text, line, true), line);
  }
}

/** The line of the first character that is not blank. */
function lineOfStart(text: string, firstLine: number): number {
  const blank = text.length - text.trimStart().length;
  return firstLine + (text.slice(0, blank).match(/\n/g)?.length ?? 0);
}
