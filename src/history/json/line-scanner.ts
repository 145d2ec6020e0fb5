import { LineScanner, NO_MATCH } from '../line-scanner.ts';

const QUOTE = 34;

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
