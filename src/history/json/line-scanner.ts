import { type Literal, literal, LineScanner, NOT_THERE, typeLiterals } from '../line-scanner.ts';

const [COMMA, MINUS, OPEN_BRACE, CLOSE_BRACE] = [44, 45, 123, 125];

const INDEX = literal('"index":');
const TIME = literal('"time":');
const PROCESS = literal('"process":');
const TYPE = literal(',"type":"');
const VALUE = literal('","value":');

/**
 * The usual line of JSON: `{"index":0,"time":0,"process":0,"type":"invoke","f":"read","value":null}`, the fields in this order and without white
 * space, index and time perhaps missing.
 */
export class JsonLineScanner extends LineScanner {
  constructor(pairs: boolean) {
    super(pairs, typeLiterals('","f":"'), literal('null'), COMMA);
  }

  protected readOperation(start: number): number {
    if (this.bytes[start] !== OPEN_BRACE) return NOT_THERE;
    let position = this.#readOptional(INDEX, start + 1);
    if (position === NOT_THERE) return NOT_THERE;
    this.index = this.integer;
    position = this.#readOptional(TIME, position);
    if (position === NOT_THERE) return NOT_THERE;
    this.time = this.integer;
    position = this.skipLong(PROCESS, position);
    if (position === NOT_THERE) return NOT_THERE;
    position = this.readInteger(position);
    if (position === NOT_THERE) return NOT_THERE;
    this.process = this.integer;
    position = this.skipLong(TYPE, position);
    if (position === NOT_THERE) return NOT_THERE;
    position = this.readType(position);
    if (position === NOT_THERE) return NOT_THERE;
    this.fStart = position;
    this.fEnd = this.findQuote(position);
    if (this.fEnd <= position) return NOT_THERE;
    position = this.skipLong(VALUE, this.fEnd);
    if (position === NOT_THERE) return NOT_THERE;
    position = this.readContent(position);
    return this.bytes[position] === CLOSE_BRACE ? position + 1 : NOT_THERE;
  }

  /** A field that may be missing and is followed by another one; sets the integer to -1 when it is missing. */
  #readOptional(name: Literal, position: number): number {
    const start = name.length < 8 ? this.skip(name, position) : this.skipLong(name, position);
    if (start === NOT_THERE) {
      this.integer = -1;
      return position;
    }
    const end = this.bytes[start] === MINUS ? NOT_THERE : this.readInteger(start);
    return end !== NOT_THERE && this.bytes[end] === COMMA ? end + 1 : NOT_THERE;
  }
}
