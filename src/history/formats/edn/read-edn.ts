import { locating, type RecordSink } from '../format.ts';
import { LineScanner, NO_MATCH, type ScannedValue } from '../line-scanner.ts';
import { decodeText, isLongOperation, rejectLongOperation } from '../lines.ts';
import { INVOKE } from '../../operation.ts';
import { type LineFormat, readLines } from '../rows.ts';
import { CLOSING, EdnParser, ednParserOf, EdnText, END_OF_TEXT, NEED_MORE } from './edn-parser.ts';

const PARENTHESIS = 40;
const BRACKET = 91;

const SPACE = 32;
const COLON = 58;
const ASCII_END = 128;

/** A lookup table with 1 for each byte that ends a keyword, or that this scanner does not support inside a keyword. */
const endsWord = Uint8Array.from({ length: 256 }, (_, code) =>
  code <= SPACE || code >= ASCII_END || /[,"()[\]{};]/.test(String.fromCharCode(code)) ? 1 : 0,
);

/** Reads EDN maps as records: the elements of a single vector or list, or all forms of the file. */
export async function readEdn(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const source = new EdnText();
  const forms = new EdnForms(source, sink);
  for await (const text of decodeText(chunks, () => source.lineAt(source.position))) forms.push(text);
  forms.end();
}

const NEWLINE = 10;

/**
 * Whether a file has one map on each line, starting with an invocation, as Jepsen writes it. `ednLines` can then read
 * it.
 */
export function isOneMapPerLine(head: Uint8Array): boolean {
  const scanner = new EdnLineScanner(false);
  scanner.open(head);
  for (let start = 0, end = head.indexOf(NEWLINE); end >= 0; start = end + 1, end = head.indexOf(NEWLINE, start))
    if (scanner.scan(start) !== NO_MATCH) return scanner.type === INVOKE;
  return false;
}

/** EDN maps. Typical lines are scanned directly as bytes. Other lines and multi-line maps use the full parser. */
export const ednLines: LineFormat = {
  scanner: (pairs) => new EdnLineScanner(pairs),
  parse: (text) => ednParserOf(text).next(),
  read: async (chunks, usual, sink) => {
    const source = new EdnText();
    const forms = new EdnForms(source, locating(sink));
    const readUsual = (start: number, line: number): number => {
      const next = source.isOpen || forms.isClosed ? NO_MATCH : usual.readUsual(start, line);
      if (next !== NO_MATCH) forms.begin();
      return next;
    };
    // An empty chunk signals a pause in the input. `readLines` would swallow it, so pass it to the parser here.
    async function* watchPauses(): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) {
        if (chunk.length === 0) forms.push('');
        yield chunk;
      }
    }
    await readLines(watchPauses(), { open: (bytes) => usual.open(bytes), readUsual }, (text, line) => {
      source.resume(line);
      forms.push(text);
    });
    forms.end();
  },
};

/** Tracks the position of the parser: before the first form, between forms, or in the single collection. */
class EdnForms {
  readonly #source: EdnText;
  readonly #sink: RecordSink;
  readonly #parser: EdnParser;
  /** Position at which the parser restarts after it ran out of text. */
  #formStart = 0;
  /** Text that continues an incomplete form, and that the parser has not seen yet. */
  #pending = '';
  #started = false;
  /** The opening bracket of the collection whose elements are the records. */
  #opener: number | undefined;
  #openedOn = 0;
  #closed = false;

  constructor(source: EdnText, sink: RecordSink) {
    this.#source = source;
    this.#sink = sink;
    this.#parser = new EdnParser(source);
  }

  /** Whether the collection of records has ended, so that nothing may follow. */
  get isClosed(): boolean {
    return this.#closed;
  }

  /**
   * Notes that the fast scanner has already read a map, so a later bracket can't be the start of a top-level
   * collection.
   */
  begin(): void {
    this.#started = true;
  }

  /**
   * Appends text. An empty string signals a pause in the input. Between pauses, an incomplete form is reparsed only
   * when its text has doubled or grown too long, so that a huge form takes linear time.
   */
  push(text: string): void {
    const source = this.#source;
    this.#pending += text;
    const unread = source.text.length - source.position;
    const mayWait = this.#pending.length < unread && !isLongOperation(unread + this.#pending.length);
    if (text !== '' && mayWait && source.isOpen) return;
    this.#drain();
    rejectLongOperation(source.text.length - source.position, { line: source.lineAt(source.position) });
  }

  end(): void {
    this.#source.ended = true;
    this.#drain();
  }

  /** Passes on each complete form. */
  #drain(): void {
    this.#source.append(this.#pending);
    this.#pending = '';
    try {
      // Stops before trailing white space, where the parser would throw NEED_MORE once for each line.
      while ((this.#source.ended || this.#source.isOpen) && this.#takeForm());
    } catch (error) {
      if (error !== NEED_MORE) throw error;
      this.#source.position = this.#formStart;
    }
  }

  /** Returns false at the end of the file. */
  #takeForm(): boolean {
    const source = this.#source;
    this.#formStart = source.position;
    this.#parser.skipBlank();
    this.#formStart = source.position;
    const line = source.lineAt(source.position);
    if (!this.#started) return this.#start(line);
    const form = this.#parser.next();
    if (form === END_OF_TEXT) return this.#finish();
    if (this.#closed) throw this.#parser.fail('unexpected content after the collection of operations');
    if (form === CLOSING) return this.#close();
    this.#sink(unwrapRecord(form), line);
    return true;
  }

  #start(line: number): boolean {
    const code = this.#source.peek();
    this.#started = true;
    if (code !== PARENTHESIS && code !== BRACKET) return true;
    this.#source.position++;
    this.#opener = code;
    this.#openedOn = line;
    return true;
  }

  #close(): boolean {
    if (this.#opener === undefined) throw this.#parser.fail('unmatched closing bracket');
    this.#parser.close(this.#opener);
    this.#closed = true;
    return true;
  }

  #finish(): boolean {
    if (this.#opener === undefined || this.#closed) return false;
    const bracket = String.fromCharCode(this.#opener);
    throw this.#parser.fail(`the file is truncated: "${bracket}" on line ${this.#openedOn} is not closed`);
  }
}

/**
 * Unwraps a record with a tag such as `#jepsen.history.Op`. Jepsen prints an operation as a map or as such a record.
 */
function unwrapRecord(form: unknown): unknown {
  if (typeof form !== 'object' || form === null || Array.isArray(form)) return form;
  for (const name in form) {
    if (!name.startsWith('#')) return form;
    return Object.keys(form).length === 1 ? (Reflect.get(form, name) as unknown) : form;
  }
  return form;
}

/**
 * Scans a typical line of Jepsen's `history.edn`: `{:index 0, :time 0, :type :invoke, :process 0, :f :read, :value
 * nil}`. The value may also be a keyword.
 */
class EdnLineScanner extends LineScanner {
  constructor(pairs: boolean) {
    super(pairs, { field: (name) => `:${name} `, type: (name) => `:${name}`, null: 'nil', separator: ' ' });
  }

  /** Advances to the end of a keyword. */
  #skipWord(position: number): number {
    const { bytes } = this;
    let at = position;
    while (endsWord[bytes[at]!] === 0) at++;
    return at;
  }

  /** Reads a keyword, starting after its colon. Empty and double-colon keywords don't match. */
  #readKeyword(position: number): number {
    const end = this.#skipWord(position);
    return end > position && this.bytes[position] !== COLON ? end : NO_MATCH;
  }

  protected readName(position: number): number {
    if (this.bytes[position] !== COLON) return NO_MATCH;
    this.fStart = position + 1;
    return (this.fEnd = this.#readKeyword(position + 1));
  }

  protected override readValue(position: number, into: ScannedValue): number {
    if (this.bytes[position] !== COLON) return super.readValue(position, into);
    into.kind = 'string';
    into.start = position + 1;
    return (into.end = this.#readKeyword(position + 1));
  }
}
