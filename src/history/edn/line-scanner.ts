import { literal, LineScanner, NO_MATCH, type ScannedValue, typeLiterals } from '../line-scanner.ts';

const [SPACE, COMMA, COLON, LETTER_F, OPEN_BRACE, CLOSE_BRACE, ASCII_END] = [32, 44, 58, 102, 123, 125, 128];

const [TYPE_NAME, TIME_NAME, VALUE_NAME] = [literal('type'), literal('time'), literal('value')];
const [INDEX_NAME, PROCESS_NAME] = [literal('index'), literal('process')];

/** 1 for each byte that ends a keyword or is not supported in one here. */
const endsWord = Uint8Array.from({ length: 256 }, (_, code) =>
  code <= SPACE || code >= ASCII_END || /[,"()[\]{};]/.test(String.fromCharCode(code)) ? 1 : 0,
);

/** A bit for each field. */
const [F, TYPE, TIME, VALUE, INDEX, PROCESS] = [1, 2, 4, 8, 16, 32];
const REQUIRED = F | TYPE | VALUE | PROCESS;

/**
 * Scans a typical line of Jepsen's `history.edn`: `{:index 0, :time 0, :type :invoke, :process 0, :f :read, :value
 * nil}`, with fields in any order; index and time are optional. The value may also be a keyword.
 */
export class EdnLineScanner extends LineScanner {
  /** The position after the last field that was read. */
  #position = 0;

  constructor(pairs: boolean) {
    super(pairs, typeLiterals(''), literal('nil'), SPACE);
  }

  protected readOperation(start: number): number {
    if (this.bytes[start] !== OPEN_BRACE) return NO_MATCH;
    this.#position = start + 1;
    this.index = -1;
    this.time = -1;
    // Lines with repeated or missing fields are left to the parser.
    let seen = 0;
    for (;;) {
      const field = this.#readField(this.#position);
      if (field === 0 || this.#position === NO_MATCH || (seen & field) !== 0) return NO_MATCH;
      seen |= field;
      const next = this.bytes[this.#position++];
      if (next === CLOSE_BRACE) return (seen & REQUIRED) === REQUIRED ? this.#position : NO_MATCH;
      if (next === COMMA && this.bytes[this.#position] === SPACE) this.#position++;
      else if (next !== SPACE) return NO_MATCH;
    }
  }

  /** The bit of the field at a position, or 0 when it is none of the usual ones. */
  #readField(position: number): number {
    if (this.bytes[position] !== COLON) return 0;
    const start = position + 1;
    const end = this.#skipWord(start);
    if (this.bytes[end] !== SPACE) return 0;
    const [length, content] = [end - start, end + 1];
    // Dispatches on the length and one letter, since this runs for every field of every line.
    if (length === 1 && this.bytes[start] === LETTER_F) return this.#readName(content);
    if (length === 4 && this.skip(TYPE_NAME, start) === end) {
      this.#position = this.bytes[content] === COLON ? this.readType(content + 1) : NO_MATCH;
      return TYPE;
    }
    if (length === 5 && this.skip(VALUE_NAME, start) === end) {
      this.#position = this.readContent(content);
      return VALUE;
    }
    this.#position = this.readInteger(content);
    if (length === 7 && this.skip(PROCESS_NAME, start) === end) {
      this.process = this.integer;
      return PROCESS;
    }
    if (this.integer < 0) return 0;
    if (length === 4 && this.skip(TIME_NAME, start) === end) {
      this.time = this.integer;
      return TIME;
    }
    if (length !== 5 || this.skip(INDEX_NAME, start) !== end) return 0;
    this.index = this.integer;
    return INDEX;
  }

  /** Advances to the end of a keyword. */
  #skipWord(position: number): number {
    const { bytes } = this;
    let at = position;
    while (endsWord[bytes[at]!] === 0) at++;
    return at;
  }

  /** A keyword without its colon, from its first letter on; an empty one, or one with two colons, does not match. */
  #readKeyword(position: number): number {
    const end = this.#skipWord(position);
    return end > position && this.bytes[position] !== COLON ? end : NO_MATCH;
  }

  #readName(position: number): number {
    if (this.bytes[position] !== COLON) return 0;
    this.fStart = position + 1;
    this.fEnd = this.#position = this.#readKeyword(position + 1);
    return F;
  }

  protected override readValue(position: number, into: ScannedValue): number {
    if (this.bytes[position] !== COLON) return super.readValue(position, into);
    into.kind = 'string';
    into.start = position + 1;
    return (into.end = this.#readKeyword(position + 1));
  }
}
