import { compareCanonically, NESTING_LIMIT } from '../../canonical.ts';
import {
  mapOf,
  parseCharacter,
  parseNumber,
  parseString,
  parseSymbolicNumber,
  qualifyKeys,
  taggedOf,
} from './edn-values.ts';
import { HistoryError, show } from '../../history-error.ts';

/** Returned instead of a form. */
export const END_OF_TEXT: unique symbol = Symbol('end of text');
export const CLOSING: unique symbol = Symbol('closing bracket');

const TAB = 9;
const SPACE = 32;
const QUOTE = 34;
const HASH = 35;
const COMMA = 44;
const SEMICOLON = 59;
const COLON = 58;
const BACKSLASH = 92;
const UNDERSCORE = 95;
const PLUS = 43;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const CARRIAGE_RETURN = 13;
const PARENTHESIS = 40;
const BRACKET = 91;
const BRACE = 123;
const closers: Readonly<Record<number, number>> = { [PARENTHESIS]: 41, [BRACKET]: 93, [BRACE]: 125 };

/** 1 for each character code that ends a keyword, a symbol or a number. */
const terminators = Uint8Array.from({ length: 128 }, (_, code) =>
  /[\s,"()[\]{};]/.test(String.fromCharCode(code)) ? 1 : 0,
);

/**
 * Parses EDN (github.com/edn-format/edn, and the additions of Clojure's printer) into plain data: keywords, symbols and
 * characters become strings, lists and vectors become arrays, sets become arrays in canonical order, and `#tag value`
 * becomes `{"#tag": value}`.
 */
export class EdnParser {
  readonly source: EdnText;
  #depth = 0;

  constructor(source: EdnText) {
    this.source = source;
  }

  /**
   * Parses the next form. Returns `CLOSING` before a closing bracket, and `END_OF_TEXT` at the end.
   *
   * @throws HistoryError with the line, for invalid EDN
   * @throws NEED_MORE if the text ends within the form, but the file continues
   */
  next(): unknown {
    this.#depth = 0;
    return this.#read();
  }

  #read(): unknown {
    this.skipBlank();
    const code = this.source.peek();
    if (Number.isNaN(code)) return END_OF_TEXT;
    if (isCloser(code)) return CLOSING;
    if (code === QUOTE) return this.#string();
    if (code === BRACKET || code === PARENTHESIS) return this.#sequence(code);
    if (code === BRACE) return this.#map();
    if (code === HASH) return this.#dispatch();
    if (code === BACKSLASH) return this.#character();
    if (code === COLON) return this.#keyword();
    return this.#atom();
  }

  /** Skips white space, commas, comments and discarded forms. */
  skipBlank(): void {
    const { source } = this;
    for (;;) {
      const code = source.peek();
      if (code === SPACE || code === COMMA || (code >= TAB && code <= CARRIAGE_RETURN)) source.position++;
      else if (code === SEMICOLON) this.#skipComment();
      else if (code === HASH && this.#peekSecond() === UNDERSCORE) this.#discard();
      else return;
    }
  }

  /** Creates an error with the current line. */
  fail(problem: string): HistoryError {
    return new HistoryError(problem, { line: this.source.lineAt(this.source.position) });
  }

  #peekSecond(): number {
    const { source } = this;
    if (source.position + 1 >= source.text.length && !source.ended) throw NEED_MORE;
    return source.text.charCodeAt(source.position + 1);
  }

  #skipComment(): void {
    const { source } = this;
    const newline = source.text.indexOf('\n', source.position);
    source.position = newline < 0 ? source.text.length : newline + 1;
  }

  #discard(): void {
    this.source.position += 2;
    this.#form('a form after #_');
  }

  /** Parses a required form. */
  #form(expected: string): unknown {
    if (++this.#depth > NESTING_LIMIT) throw this.fail(`nests deeper than ${NESTING_LIMIT} levels`);
    const form = this.#read();
    if (form === END_OF_TEXT) throw this.fail(`unexpected end of file; expected ${expected}`);
    if (form === CLOSING) throw this.fail(`unexpected ${show(this.#currentCharacter())}; expected ${expected}`);
    this.#depth--;
    return form;
  }

  #currentCharacter(): string {
    return this.source.text.charAt(this.source.position);
  }

  #sequence(opener: number): unknown[] {
    const { source } = this;
    const items: unknown[] = [];
    if (++this.#depth > NESTING_LIMIT) throw this.fail(`nests deeper than ${NESTING_LIMIT} levels`);
    const start = source.position++;
    for (let item = this.#read(); item !== END_OF_TEXT && item !== CLOSING; item = this.#read()) items.push(item);
    if (source.peek() !== closers[opener]) {
      const line = source.lineAt(start);
      const found = this.#currentCharacter();
      const next = found === '' ? 'the end of the file' : `${show(found)} on line ${source.lineAt(source.position)}`;
      throw new HistoryError(`${show(String.fromCharCode(opener))} is not closed before ${next}`, { line });
    }
    source.position++;
    this.#depth--;
    return items;
  }

  /** Skips the closing bracket at the current position, which must match `opener`. */
  close(opener: number): void {
    const { source } = this;
    if (source.peek() !== closers[opener])
      throw this.fail(`unexpected ${show(this.#currentCharacter())}; expected ${show(closerOf(opener))}`);
    source.position++;
  }

  #map(): object {
    const entries = this.#sequence(BRACE);
    if (entries.length % 2 === 1) throw this.fail('a map has a key without a value');
    const map = mapOf(entries);
    if (map === undefined) throw this.fail('a map has a duplicate key');
    return map;
  }

  /** @param isPattern whether it is a regular expression, whose escapes stay as they are */
  #string(isPattern = false): string {
    const { source } = this;
    const start = source.position + 1;
    let end = source.text.indexOf('"', start);
    while (end >= 0 && isEscaped(source.text, start, end)) end = source.text.indexOf('"', end + 1);
    if (end < 0 && !source.ended) throw NEED_MORE;
    if (end < 0) throw this.fail('the file ends inside a string');
    const content = source.text.slice(start, end);
    const text = !isPattern && content.includes('\\') ? parseString(content) : content;
    if (text === undefined) throw this.fail(`${show(content)} has an invalid escape sequence`);
    source.position = end + 1;
    return text;
  }

  #character(): string {
    const { source } = this;
    if (source.position + 2 > source.text.length && !source.ended) throw NEED_MORE;
    const start = source.position + 1;
    source.position += 2;
    const rest = source.position < source.text.length || !source.ended ? this.#token() : '';
    const token = source.text.charAt(start) + rest;
    const character = parseCharacter(token);
    if (character === undefined) throw this.fail(`\\${token} is not a character`);
    return character;
  }

  #dispatch(): unknown {
    const { source } = this;
    const second = this.#peekSecond();
    if (second === BRACE) {
      source.position++;
      return this.#sequence(BRACE).sort(compareCanonically);
    }
    source.position++;
    if (second === QUOTE) return { '#regex': this.#string(true) };
    const tag = this.#token();
    if (tag.startsWith('#')) return this.#numberNamed(tag.slice(1));
    if (tag.startsWith(':')) return this.#namespacedMap(tag.replace(/^::?/, ''));
    if (!/^[A-Za-z]/.test(tag)) throw this.fail(`#${show(tag)} is not a tag`);
    return taggedOf(tag, this.#form(`the value of #${tag}`));
  }

  #numberNamed(name: string): unknown {
    const number = parseSymbolicNumber(name);
    if (number === undefined) throw this.fail(`##${name} is not a number; expected ##Inf, ##-Inf or ##NaN`);
    return number;
  }

  #namespacedMap(namespace: string): object {
    const map = this.#form(`a map after #:${namespace}`);
    if (typeof map !== 'object' || map === null || Array.isArray(map))
      throw this.fail(`#:${namespace} is not followed by a map`);
    return qualifyKeys(map, namespace);
  }

  /** Parses `:name`, or `::name`, which Clojure resolves in the current namespace. */
  #keyword(): string {
    const token = this.#token();
    const name = token.slice(token.charCodeAt(1) === COLON ? 2 : 1);
    if (name === '') throw this.fail('":" is not a valid keyword; the file is read as EDN, but may be JSON');
    return name;
  }

  #atom(): unknown {
    const token = this.#token();
    if (token === 'nil') return null;
    if (token === 'true') return true;
    if (token === 'false') return false;
    if (!startsNumber(token)) return token;
    const number = parseNumber(token);
    if (number === undefined) throw this.fail(`${show(token)} is not a number`);
    if (number === Infinity || number === -Infinity) throw this.fail(`${show(token)} is too large for a number`);
    return number;
  }

  /** Reads characters up to white space, a bracket, a string or a comment. */
  #token(): string {
    const { source } = this;
    const { text } = source;
    const start = source.position;
    let end = start;
    while (end < text.length && terminators[text.charCodeAt(end)] !== 1) end++;
    if (end === text.length && !source.ended) throw NEED_MORE;
    source.position = end;
    return text.slice(start, end);
  }
}

/** Whether a token starts with a digit, or with a sign and a digit. */
function startsNumber(token: string): boolean {
  const first = token.charCodeAt(0);
  const digit = first === PLUS || first === MINUS ? token.charCodeAt(1) : first;
  return digit >= ZERO && digit <= NINE;
}

function isCloser(code: number): boolean {
  return code === 41 || code === 93 || code === 125;
}

function closerOf(opener: number): string {
  return String.fromCharCode(closers[opener] ?? opener);
}

/** Whether a quote is escaped: an odd number of backslashes precedes it. */
function isEscaped(text: string, start: number, quote: number): boolean {
  let backslashes = 0;
  while (quote - backslashes > start && text.charCodeAt(quote - backslashes - 1) === BACKSLASH) backslashes++;
  return backslashes % 2 === 1;
}

/**
 * Thrown by the parser if the text ends within a form but the file continues. The form is then parsed again with more
 * text.
 */
export const NEED_MORE: Error = new Error('more text is needed');

const NEWLINE = '\n';

/** A parser for a text that is complete. */
export function ednParserOf(text: string): EdnParser {
  const source = new EdnText();
  source.append(text);
  source.ended = true;
  return new EdnParser(source);
}

/** The part of a file that is being parsed, with its position in the file. */
export class EdnText {
  text = '';
  position = 0;
  /** Whether `text` extends to the end of the file. */
  ended = false;
  #line = 1;
  #counted = 0;

  /** Whether there is an incomplete form. */
  get isOpen(): boolean {
    return this.position < this.text.length && this.text.slice(this.position).trim() !== '';
  }

  /** Continues at a later line of the file, if no form is incomplete. */
  resume(line: number): void {
    if (this.isOpen) return;
    this.text = '';
    this.position = 0;
    this.#counted = 0;
    this.#line = line;
  }

  /** Drops the parsed text and appends more. */
  append(more: string): void {
    this.lineAt(this.position);
    this.text = this.text.slice(this.position) + more;
    this.position = 0;
    this.#counted = 0;
  }

  /** The line of a position, from 1. Positions must not decrease between calls. */
  lineAt(position: number): number {
    for (;;) {
      const newline = this.text.indexOf(NEWLINE, this.#counted);
      if (newline < 0 || newline >= position) break;
      this.#line++;
      this.#counted = newline + 1;
    }
    return this.#line;
  }

  /** The character code at the current position, or NaN at the end of the file. */
  peek(): number {
    if (this.position < this.text.length) return this.text.charCodeAt(this.position);
    if (!this.ended) throw NEED_MORE;
    return NaN;
  }
}
