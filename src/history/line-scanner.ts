import { INVOKE, OPERATION_TYPES } from './operation.ts';

const [NEWLINE, CARRIAGE_RETURN] = [10, 13];
const [SPACE, QUOTE, MINUS, ZERO, NINE, SEMICOLON] = [32, 34, 45, 48, 57, 59];
const [OPEN_BRACKET, BACKSLASH, CLOSE_BRACKET, LETTER_N, ASCII_END] = [91, 92, 93, 110, 128];
/** Integers of so many digits are exact as numbers. */
const DIGIT_LIMIT = 15;

/** The position behind what is not there. */
export const NOT_THERE = -1;

/** A value in the bytes of a line. For an integer `integer` holds it; else it is the text from `start` to `end`. */
export interface ScannedValue {
  kind: 'null' | 'integer' | 'string' | 'array';
  integer: number;
  start: number;
  end: number;
}

/**
 * Reads the usual line of a format byte by byte and without objects. It says no to every other line, valid or not, and the parser of the format
 * must read that. Values are null, an integer, a string without escapes, or an array; formats differ in how they write the fields, null, and what is
 * between the items of an array. Each part is read from a position, and answers the one behind it, or NOT_THERE.
 */
export abstract class LineScanner {
  /** -1 when the line has none; so is `time`. */
  index = -1;
  time = -1;
  process = 0;
  /** A type's code. */
  type: number = INVOKE;
  fStart = 0;
  fEnd = 0;
  /** Whether a value `[key, value]` is taken apart; a line whose value is anything else is then not a usual one. */
  readonly pairs: boolean;
  readonly key: ScannedValue = { kind: 'null', integer: 0, start: 0, end: 0 };
  readonly value: ScannedValue = { kind: 'null', integer: 0, start: 0, end: 0 };
  protected bytes: Uint8Array = new Uint8Array(0);
  /** The integer that was read last. */
  protected integer = 0;
  readonly #types: readonly Literal[];
  readonly #nothing: Literal;
  readonly #separator: number;
  #view: DataView = new DataView(new ArrayBuffer(0));

  /**
   * @param types see `typeLiterals`
   * @param nothing how the format writes null
   * @param separator the byte between the items of an array
   */
  constructor(pairs: boolean, types: readonly Literal[], nothing: Literal, separator: number) {
    this.pairs = pairs;
    this.#types = types;
    this.#nothing = nothing;
    this.#separator = separator;
  }

  /** Takes the bytes in which the next lines are. */
  open(bytes: Uint8Array): void {
    this.bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** Reads a usual line into the fields, and answers where the next one starts. Finding its end first would take a tenth longer. */
  scan(start: number): number {
    const { bytes } = this;
    let end = this.readOperation(start);
    if (end === NOT_THERE) return NOT_THERE;
    if (bytes[end] === CARRIAGE_RETURN) end++;
    return end === bytes.length || bytes[end] === NEWLINE ? end + 1 : NOT_THERE;
  }

  protected abstract readOperation(start: number): number;

  protected skip({ length, text }: Literal, position: number): number {
    const { bytes } = this;
    for (let i = 0; i < length; i++) if (bytes[position + i] !== text[i]) return NOT_THERE;
    return position + length;
  }

  /** `skip` for 8 to 16 bytes, in two comparisons. */
  protected skipLong({ length, first, last }: Literal, position: number): number {
    const end = position + length;
    const view = this.#view;
    const isThere =
      end <= this.bytes.length && view.getFloat64(position, true) === first && view.getFloat64(end - 8, true) === last;
    return isThere ? end : NOT_THERE;
  }

  protected readType(position: number): number {
    for (let type = 0; type < this.#types.length; type++) {
      const name = this.#types[type]!;
      const end = name.length < 8 ? this.skip(name, position) : this.skipLong(name, position);
      if (end === NOT_THERE) continue;
      this.type = type;
      return end;
    }
    return NOT_THERE;
  }

  protected readInteger(position: number): number {
    const { bytes } = this;
    const isNegative = bytes[position] === MINUS;
    const start = isNegative ? position + 1 : position;
    let at = start;
    let integer = 0;
    for (; ; at++) {
      const digit = bytes[at]!;
      if (!(digit >= ZERO && digit <= NINE)) break;
      integer = integer * 10 + (digit - ZERO);
    }
    const digits = at - start;
    if (digits === 0 || digits > DIGIT_LIMIT) return NOT_THERE;
    if (bytes[start] === ZERO && (digits > 1 || isNegative)) return NOT_THERE;
    this.integer = isNegative ? -integer : integer;
    return at;
  }

  /** Answers the position of the quote that ends a string; a string with escapes, control characters or beyond ASCII is not there. */
  protected findQuote(position: number): number {
    const { bytes } = this;
    for (let at = position; ; at++) {
      const byte = bytes[at]!;
      if (byte === QUOTE) return at;
      if (!(byte >= SPACE) || byte >= ASCII_END || byte === BACKSLASH) return NOT_THERE;
    }
  }

  /** The value of a line: a pair where pairs are taken apart. */
  protected readContent(position: number): number {
    if (!this.pairs) return this.readValue(position, this.value);
    if (this.bytes[position] !== OPEN_BRACKET) return NOT_THERE;
    const separator = this.readValue(position + 1, this.key);
    if (separator === NOT_THERE || this.bytes[separator] !== this.#separator) return NOT_THERE;
    const end = this.readValue(separator + 1, this.value);
    return end !== NOT_THERE && this.bytes[end] === CLOSE_BRACKET ? end + 1 : NOT_THERE;
  }

  protected readValue(position: number, into: ScannedValue): number {
    const first = this.bytes[position]!;
    if (first === LETTER_N) {
      into.kind = 'null';
      return this.skip(this.#nothing, position);
    }
    if (first === QUOTE) {
      into.kind = 'string';
      into.start = position + 1;
      into.end = this.findQuote(position + 1);
      return into.end === NOT_THERE ? NOT_THERE : into.end + 1;
    }
    if (first === OPEN_BRACKET) {
      into.kind = 'array';
      into.start = position;
      return (into.end = this.#findArrayEnd(position));
    }
    into.kind = 'integer';
    const end = this.readInteger(position);
    into.integer = this.integer;
    return end;
  }

  /** Goes by the brackets alone: the text in between is not checked, and must be parsed. */
  #findArrayEnd(position: number): number {
    const { bytes } = this;
    let at = position;
    let depth = 0;
    do {
      const byte = bytes[at++]!;
      if (byte === OPEN_BRACKET) depth++;
      else if (byte === CLOSE_BRACKET) depth--;
      else if (byte === QUOTE) {
        at = this.findQuote(at) + 1;
        if (at === NOT_THERE + 1) return NOT_THERE;
      } else if (!(byte >= SPACE) || byte >= ASCII_END || byte === BACKSLASH || byte === SEMICOLON) return NOT_THERE;
    } while (depth > 0);
    return at;
  }
}

/** A text that is looked for. */
export interface Literal {
  readonly length: number;
  readonly text: Uint8Array;
  /** The first and the last eight bytes of a long one, as numbers. Those of printable ASCII are never zero or NaN. */
  readonly first: number;
  readonly last: number;
}

export function literal(ascii: string): Literal {
  const text = Buffer.from(ascii.padEnd(8));
  return { length: ascii.length, text, first: text.readDoubleLE(0), last: text.readDoubleLE(text.length - 8) };
}

/** The names of the types by their codes, each with the text that follows it in a line. */
export function typeLiterals(following: string): readonly Literal[] {
  return OPERATION_TYPES.map((type) => literal(type + following));
}
