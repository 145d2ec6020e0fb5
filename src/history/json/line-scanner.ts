import { type Literal, literal, LineScanner, NO_MATCH, typeLiterals } from '../line-scanner.ts';

const [COMMA, MINUS, OPEN_BRACE, CLOSE_BRACE] = [44, 45, 123, 125];

const INDEX = literal('"index":');
const TIME = literal('"time":');
const PROCESS = literal('"process":');
const TYPE = literal(',"type":"');
const VALUE = literal('","value":');

/**
 * Scans a typical JSON line: `{"index":0,"time":0,"process":0,"type":"invoke","f":"read","value":null}`, with fields in
 * this order and no whitespace; index and time are optional.
 */
export class JsonLineScanner extends LineScanner {
  constructor(pairs: boolean) {
    super(pairs, typeLiterals('","f":"'), literal('null'), COMMA);
  }

  protected readOperation(start: number): number {
    if (this.bytes[start] !== OPEN_BRACE) return NO_MATCH;
    let position = this.#readOptional(INDEX, start + 1);
    if (position === NO_MATCH) return NO_MATCH;
    this.index = this.integer;
    position = this.#readOptional(TIME, position);
    if (position === NO_MATCH) return NO_MATCH;
    this.time = this.integer;
    position = this.skipLong(PROCESS, position);
    if (position === NO_MATCH) return NO_MATCH;
    position = this.readInteger(position);
    if (position === NO_MATCH) return NO_MATCH;
    this.process = this.integer;
    position = this.skipLong(TYPE, position);
    if (position === NO_MATCH) return NO_MATCH;
    position = this.readType(position);
    if (position === NO_MATCH) return NO_MATCH;
    this.fStart = position;
    this.fEnd = this.findQuote(position);
    if (this.fEnd <= position) return NO_MATCH;
    position = this.skipLong(VALUE, this.fEnd);
    if (position === NO_MATCH) return NO_MATCH;
    position = this.readContent(position);
    return this.bytes[position] === CLOSE_BRACE ? position + 1 : NO_MATCH;
  }

  /** A field that may be missing and is followed by another one; sets the integer to -1 when it is missing. */
  #readOptional(name: Literal, position: number): number {
    const start = name.length < 8 ? this.skip(name, position) : this.skipLong(name, position);
    if (start === NO_MATCH) {
      this.integer = -1;
      return position;
    }
    const end = this.bytes[start] === MINUS ? NO_MATCH : this.readInteger(start);
    return end !== NO_MATCH && this.bytes[end] === COMMA ? end + 1 : NO_MATCH;
  }
}
