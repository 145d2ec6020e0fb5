import { viewOf } from './bytes.ts';
import { INVOKE, OPERATION_TYPES } from './operation.ts';

const [NEWLINE, CARRIAGE_RETURN] = [10, 13];
const [SPACE, QUOTE, MINUS, ZERO, NINE, SEMICOLON] = [32, 34, 45, 48, 57, 59];
const [OPEN_BRACKET, BACKSLASH, CLOSE_BRACKET, LETTER_N, ASCII_END] = [91, 92, 93, 110, 128];
/** Integers with at most this many digits are exact as numbers. */
const DIGIT_LIMIT = 15;

/** Returned in place of a position if the bytes do not match. */
export const NO_MATCH = -1;

/** A value in the bytes of a line. For an integer `integer` holds it; else it is the text from `start` to `end`. */
export interface ScannedValue {
  kind: 'null' | 'integer' | 'string' | 'array';
  integer: number;
  start: number;
  end: number;
}

/**
 * Reads a typical line of a format byte by byte and without objects. It rejects every other line, valid or not, and
 * leaves it to the format's parser. Values are null, an integer, a string without escapes, or an array; formats differ
 * in how they write the fields, null, and what is between the items of an array. Each method reads from a position and
 * returns the position after the match, or NO_MATCH.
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
  /** Whether `[key, value]` is split; a line with any other value then does not match. */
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

  /** Sets the bytes that contain the next lines. */
  open(bytes: Uint8Array): void {
    this.bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** Reads a usual line into the fields, and returns the start of the next. Finding its end first would be 10 % slower. */
  scan(start: number): number {
    const { bytes } = this;
    let end = this.readOperation(start);
    if (end === NO_MATCH) return NO_MATCH;
    if (bytes[end] === CARRIAGE_RETURN) end++;
    return end === bytes.length || bytes[end] === NEWLINE ? end + 1 : NO_MATCH;
  }

  /** The scanned array that starts at a position, if it is two integers, like the argument of a `cas`. */
  integerPairAt(start: number): readonly [number, number] | undefined {
    const separator = this.readInteger(start + 1);
    if (separator === NO_MATCH || this.bytes[separator] !== this.#separator) return undefined;
    const first = this.integer;
    const end = this.readInteger(separator + 1);
    return end !== NO_MATCH && this.bytes[end] === CLOSE_BRACKET ? [first, this.integer] : undefined;
  }

  protected abstract readOperation(start: number): number;

  protected skip({ length, text }: Literal, position: number): number {
    const { bytes } = this;
    for (let i = 0; i < length; i++) if (bytes[position + i] !== text[i]) return NO_MATCH;
    return position + length;
  }

  /** `skip` for 8 to 16 bytes, in two comparisons. */
  protected skipLong({ length, first, last }: Literal, position: number): number {
    const end = position + length;
    const view = this.#view;
    const isThere =
      end <= this.bytes.length && view.getFloat64(position, true) === first && view.getFloat64(end - 8, true) === last;
    return isThere ? end : NO_MATCH;
  }

  protected readType(position: number): number {
    for (let type = 0; type < this.#types.length; type++) {
      const name = this.#types[type]!;
      const end = name.length < 8 ? this.skip(name, position) : this.skipLong(name, position);
      if (end === NO_MATCH) continue;
      this.type = type;
      return end;
    }
    return NO_MATCH;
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
    if (digits === 0 || digits > DIGIT_LIMIT) return NO_MATCH;
    if (bytes[start] === ZERO && (digits > 1 || isNegative)) return NO_MATCH;
    this.integer = isNegative ? -integer : integer;
    return at;
  }

  /** Returns the position of the closing quote. Strings with escapes, control characters or non-ASCII bytes do not match. */
  protected findQuote(position: number): number {
    const { bytes } = this;
    for (let at = position; ; at++) {
      const byte = bytes[at]!;
      if (byte === QUOTE) return at;
      if (!(byte >= SPACE) || byte >= ASCII_END || byte === BACKSLASH) return NO_MATCH;
    }
  }

  /** The value of a line: a pair if pairs are split. */
  protected readContent(position: number): number {
    if (!this.pairs) return this.readValue(position, this.value);
    if (this.bytes[position] !== OPEN_BRACKET) return NO_MATCH;
    const separator = this.readValue(position + 1, this.key);
    if (separator === NO_MATCH || this.bytes[separator] !== this.#separator) return NO_MATCH;
    const end = this.readValue(separator + 1, this.value);
    return end !== NO_MATCH && this.bytes[end] === CLOSE_BRACKET ? end + 1 : NO_MATCH;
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
      return into.end === NO_MATCH ? NO_MATCH : into.end + 1;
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

  /** Only counts brackets: the text in between is not checked, and must be parsed. */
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
        if (at === NO_MATCH + 1) return NO_MATCH;
      } else if (!(byte >= SPACE) || byte >= ASCII_END || byte === BACKSLASH || byte === SEMICOLON) return NO_MATCH;
    } while (depth > 0);
    return at;
  }
}

/** A string to match. */
export interface Literal {
  readonly length: number;
  readonly text: Uint8Array;
  /** The first and the last eight bytes of a long one, as numbers. Those of printable ASCII are never zero or NaN. */
  readonly first: number;
  readonly last: number;
}

export function literal(ascii: string): Literal {
  const text = new TextEncoder().encode(ascii.padEnd(8));
  const view = viewOf(text);
  return { length: ascii.length, text, first: view.getFloat64(0, true), last: view.getFloat64(text.length - 8, true) };
}

/** The names of the types by their codes, each with the text that follows it in a line. */
export function typeLiterals(following: string): readonly Literal[] {
  return OPERATION_TYPES.map((type) => literal(type + following));
}
