import { LineScanner, NO_MATCH, type ScannedValue } from '../line-scanner.ts';

const SPACE = 32;
const COLON = 58;
const ASCII_END = 128;

/** A lookup table with 1 for each byte that ends a keyword, or that this scanner does not support inside a keyword. */
const endsWord = Uint8Array.from({ length: 256 }, (_, code) =>
  code <= SPACE || code >= ASCII_END || /[,"()[\]{};]/.test(String.fromCharCode(code)) ? 1 : 0,
);

/**
 * Scans a typical line of Jepsen's `history.edn`: `{:index 0, :time 0, :type :invoke, :process 0, :f :read, :value
 * nil}`. The value may also be a keyword.
 */
export class EdnLineScanner extends LineScanner {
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
