import { FAIL, INFO, INVOKE, OPERATION_TYPES } from '../operation.ts';

const NEWLINE = 10;
const CARRIAGE_RETURN = 13;
const SPACE = 32;
const QUOTE = 34;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const SEMICOLON = 59;
const OPEN_BRACKET = 91;
const BACKSLASH = 92;
const CLOSE_BRACKET = 93;
const LETTER_N = 110;
const ASCII_END = 128;
const COMMA = 44;
const OPEN_BRACE = 123;
const CLOSE_BRACE = 125;
/** Integers with at most this many digits are exact as numbers. */
const DIGIT_LIMIT = 15;

/** Returned in place of a position if the bytes do not match. */
export const NO_MATCH = -1;

/**
 * A value found in a line. An integer is stored in `integer`. For a string or a collection (an array or a map), `start`
 * and `end` locate its bytes.
 */
export interface ScannedValue {
  kind: 'null' | 'integer' | 'string' | 'collection';
  integer: number;
  start: number;
  end: number;
}

/** How a format writes the parts of a line. */
interface Notation {
  /** The text before the content of a field. */
  field(name: string): string;
  type(name: string): string;
  readonly null: string;
  /** The character between the items of an array. */
  readonly separator: string;
}

/** A bit for each field that a scanner reads, in ascending order. */
export const FIELD = {
  f: 1,
  type: 2,
  value: 4,
  process: 8,
  index: 16,
  time: 32,
  key: 64,
  node: 128,
  error: 256,
} as const;
const FIELD_NAMES = Object.keys(FIELD);
const REQUIRED_FIELDS = FIELD.f | FIELD.type | FIELD.value | FIELD.process;

/**
 * A fast path that scans typical lines byte by byte, without allocating objects. Any other line, valid or not, is left
 * to the format's full parser. Supported values are null, integers, strings without escapes, arrays and maps. Subclasses
 * supply the format's notation for fields, null and array separators.
 *
 * Each read method takes a position, and returns the position after the match or NO_MATCH.
 */
export abstract class LineScanner {
  /** -1 if the line has no index. The same goes for `time`. */
  index = -1;
  time = -1;
  process = 0;
  /** A type's code. */
  type: number = INVOKE;
  fStart = 0;
  fEnd = 0;
  /** Whether each value is a `[key, value]` pair to be split. If set, lines with any other value do not match. */
  readonly pairs: boolean;
  readonly key: ScannedValue = { kind: 'null', integer: 0, start: 0, end: 0 };
  readonly value: ScannedValue = { kind: 'null', integer: 0, start: 0, end: 0 };
  readonly node: ScannedValue = { kind: 'null', integer: 0, start: 0, end: 0 };
  readonly error: ScannedValue = { kind: 'null', integer: 0, start: 0, end: 0 };
  /** A bit mask of the fields present in the line. */
  fields = 0;
  protected bytes: Uint8Array = new Uint8Array(0);
  /** The integer that was read last. */
  protected integer = 0;
  readonly #types: readonly Literal[];
  readonly #names: readonly Literal[];
  /** The field name last seen at each position in a line. */
  readonly #lastNames = new Uint8Array(FIELD_NAMES.length);
  readonly #nothing: Literal;
  readonly #separator: number;

  constructor(pairs: boolean, notation: Notation) {
    this.pairs = pairs;
    this.#names = FIELD_NAMES.map((name) => literal(notation.field(name)));
    this.#types = OPERATION_TYPES.map((name) => literal(notation.type(name)));
    this.#nothing = literal(notation.null);
    this.#separator = notation.separator.charCodeAt(0);
  }

  /** Sets the bytes that contain the next lines. */
  open(bytes: Uint8Array): void {
    this.bytes = bytes;
  }

  /** Scans a typical line and returns the start of the next. Finding the line's end first would be 10 % slower. */
  scan(start: number): number {
    const { bytes } = this;
    this.fields = 0;
    this.index = this.time = -1;
    let end = this.#readOperation(start);
    if (end === NO_MATCH || (this.fields & REQUIRED_FIELDS) !== REQUIRED_FIELDS) return NO_MATCH;
    // On any other entry, the intake reports an error as an annotation.
    if ((this.fields & FIELD.error) !== 0 && this.type !== FAIL && this.type !== INFO) return NO_MATCH;
    if (bytes[end] === CARRIAGE_RETURN) end++;
    return end === bytes.length || bytes[end] === NEWLINE ? end + 1 : NO_MATCH;
  }

  /** The scanned array that starts at a position, if it is two integers, like the argument of a `cas`. */
  integerPairAt(start: number): readonly [number, number] | undefined {
    if (this.bytes[start] !== OPEN_BRACKET) return undefined;
    const separator = this.readInteger(start + 1);
    if (separator === NO_MATCH || this.bytes[separator] !== this.#separator) return undefined;
    const first = this.integer;
    const end = this.readInteger(separator + 1);
    return end !== NO_MATCH && this.bytes[end] === CLOSE_BRACKET ? [first, this.integer] : undefined;
  }

  /** Reads fields in any order. The order rarely changes within a file, so try the previous match first. */
  #readOperation(start: number): number {
    const { bytes } = this;
    if (bytes[start] !== OPEN_BRACE) return NO_MATCH;
    for (let position = start + 1, place = 0; place < FIELD_NAMES.length; place++) {
      let name = this.#lastNames[place]!;
      let content = this.#skip(this.#names[name]!, position);
      if (content === NO_MATCH) {
        name = this.#findName(position);
        if (name === NO_MATCH) return NO_MATCH;
        this.#lastNames[place] = name;
        content = position + this.#names[name]!.length;
      }
      position = this.#readField(1 << name, bytes[content] === SPACE ? content + 1 : content);
      if (position === NO_MATCH) return NO_MATCH;
      const next = bytes[position++];
      if (next === CLOSE_BRACE) return position;
      if (next !== COMMA && next !== this.#separator) return NO_MATCH;
      if (bytes[position] === SPACE) position++;
    }
    return NO_MATCH;
  }

  #findName(position: number): number {
    return this.#names.findIndex((name) => this.#skip(name, position) !== NO_MATCH);
  }

  /** Reads the name of an operation into `fStart` and `fEnd`. */
  protected abstract readName(position: number): number;

  /** Reads the content of a field, given by its bit. A repeated field is left to the parser. */
  #readField(field: number, position: number): number {
    if ((this.fields & field) !== 0) return NO_MATCH;
    this.fields |= field;
    if (field === FIELD.f) return this.readName(position);
    if (field === FIELD.type) return this.#readType(position);
    if (field === FIELD.value) return this.#readContent(position);
    if (field === FIELD.key) return this.pairs ? NO_MATCH : this.readValue(position, this.key);
    if (field >= FIELD.node && isOpening(this.bytes[position]!)) return NO_MATCH;
    if (field >= FIELD.node) return this.readValue(position, field === FIELD.node ? this.node : this.error);
    const end = this.readInteger(position);
    if (field === FIELD.process) this.process = unboxed(this.integer);
    else if (this.integer < 0) return NO_MATCH;
    else if (field === FIELD.index) this.index = unboxed(this.integer);
    else this.time = this.integer;
    return end;
  }

  #skip(text: Literal, position: number): number {
    const { bytes } = this;
    for (let i = 0; i < text.length; i++) if (bytes[position + i] !== text[i]) return NO_MATCH;
    return position + text.length;
  }

  #readType(position: number): number {
    for (let type = 0; type < this.#types.length; type++) {
      const end = this.#skip(this.#types[type]!, position);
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

  /** Reads a line's value, which must be a pair if `pairs` is set. */
  #readContent(position: number): number {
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
      return this.#skip(this.#nothing, position);
    }
    if (first === QUOTE) {
      into.kind = 'string';
      into.start = position + 1;
      into.end = this.findQuote(position + 1);
      return into.end === NO_MATCH ? NO_MATCH : into.end + 1;
    }
    if (isOpening(first)) {
      into.kind = 'collection';
      into.start = position;
      return (into.end = this.#findCollectionEnd(position));
    }
    into.kind = 'integer';
    const end = this.readInteger(position);
    into.integer = this.integer;
    return end;
  }

  /** Finds the end of a collection by counting brackets. The content is not validated, so the caller must parse it. */
  #findCollectionEnd(position: number): number {
    const { bytes } = this;
    let at = position;
    let depth = 0;
    do {
      const byte = bytes[at++]!;
      if (isOpening(byte)) depth++;
      else if (byte === CLOSE_BRACKET || byte === CLOSE_BRACE) depth--;
      else if (byte === QUOTE) {
        at = this.findQuote(at) + 1;
        if (at === NO_MATCH + 1) return NO_MATCH;
      } else if (!(byte >= SPACE) || byte >= ASCII_END || byte === BACKSLASH || byte === SEMICOLON) return NO_MATCH;
    } while (depth > 0);
    return at;
  }
}

/**
 * The scanner's integers are floats to V8, since times are large. A float in a field of an operation is a separate object,
 * and an integer is not.
 */
function unboxed(integer: number): number {
  return (integer | 0) === integer ? integer | 0 : integer;
}

function isOpening(byte: number): boolean {
  return byte === OPEN_BRACKET || byte === OPEN_BRACE;
}

/** The bytes of a string to match. */
type Literal = Uint8Array;

function literal(ascii: string): Literal {
  return new TextEncoder().encode(ascii);
}
