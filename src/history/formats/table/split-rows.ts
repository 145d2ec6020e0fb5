import Papa from 'papaparse';
import { HistoryError, locate } from '../../history-error.ts';
import { rejectLongOperation } from '../lines.ts';
import type { TableDialect, Header } from './layout.ts';

/** A quoted cell is its exact text. A bare one is trimmed, and is null if it is empty or spells NULL. */
export type TableCell = string | null;

/** Splits the lines below a header into rows of cells. */
export class RowSplitter {
  /** The line on which the next row starts. */
  line = 1;
  /** Whether the header's names are in quotes. Its writer then quotes every text, and not only where it must. */
  #quotesAllText = false;
  readonly #header: Header;
  readonly #dialect: TableDialect;
  readonly #visit: (cells: TableCell[], line: number) => void;
  #rowsToSkip: number;
  /** The beginning of a row whose quote is still open. */
  #pending = '';

  constructor(header: Header, dialect: TableDialect, visit: (cells: TableCell[], line: number) => void) {
    this.#header = header;
    this.#dialect = dialect;
    this.#visit = visit;
    this.#rowsToSkip = header.rows;
  }

  /** @throws HistoryError for a stray quote */
  take(lines: string, isLast = false): void {
    const { delimiter, newline } = this.#header;
    const text = this.#pending + (this.#dialect.escaping === 'quotes' ? lines : lines.replace(ESCAPED_SYNTAX, inHex));
    // This mode ignores quotes. Despite its name, it is the slower one.
    const fastMode = this.#dialect.escaping === 'backslashes';
    const quotedText = fastMode || !text.includes('"') ? '' : text;
    let start = 0;
    const step = ({ data, errors, meta: { cursor } }: Papa.ParseStepResult<string[][]>): void => {
      const isOpen = errors.length > 0 ? errors[0]!.code === 'MissingQuotes' : text[cursor - 1] !== newline;
      if (cursor === start || (isOpen && !isLast)) return;
      const { line } = this;
      const from = start;
      for (let at = text.indexOf(newline, start); at >= 0 && at < cursor; at = text.indexOf(newline, at + 1))
        this.line++;
      start = cursor;
      if (errors.length > 0) throw new HistoryError('a quote in this row is not closed, or not doubled', { line });
      if (--this.#rowsToSkip === 0) this.#quotesAllText = text[from] === '"' && /"\s*$/.test(text.slice(from, cursor));
      if (this.#rowsToSkip >= 0) return;
      try {
        this.#visit(this.#cellsOf(data[0]!, quotedText, from), line);
      } catch (error) {
        throw locate(error, { line });
      }
    };
    // `Papa.parse` would wrap each step in options that are not needed here, and take a tenth longer.
    new Papa.Parser({ delimiter, newline, fastMode, step }).parse(text, 0, false);
    this.#pending = text.slice(start);
    rejectLongOperation(this.#pending.length, { line: this.line });
  }

  /** The parser doesn't say which cells were quoted, so this follows them through the text of their row. */
  #cellsOf(parsed: TableCell[], text: string, start: number): TableCell[] {
    for (let i = 0, at = start; i < parsed.length; i++) {
      const cell = parsed[i]!;
      const isQuoted = at < text.length && text[at] === '"';
      if (isQuoted) at = text.indexOf(this.#header.delimiter, at + quotedLength(cell)) + 1;
      else at += cell.length + 1;
      const content = isQuoted ? cell : this.#bare(cell);
      parsed[i] =
        this.#dialect.escaping === 'quotes' || content === null ? content : content.replace(ESCAPE, unescaped);
    }
    return parsed;
  }

  #bare(cell: string): TableCell {
    // Most cells begin and end with a digit or a letter that rules out both padding and NULL.
    if (cell.length > 0 && isPlain(cell.charCodeAt(0)) && isPlain(cell.charCodeAt(cell.length - 1))) return cell;
    // A database pads no cell.
    const text = this.#dialect.escaping === 'backslashes' ? cell.replace(/\r$/, '') : cell.trim();
    if (text === '\\N') return null;
    if (this.#dialect.hasEscapedNull) return text;
    // R writes NA.
    return text === '' || text === 'NULL' || text === 'null' || (this.#quotesAllText && text === 'NA') ? null : text;
  }
}

function isPlain(code: number): boolean {
  return (code >= 0x30 && code <= 0x39) || (code >= 0x61 && code <= 0x7a && code !== LETTER_N);
}

const LETTER_N = 0x6e;

function quotedLength(cell: string): number {
  let length = cell.length + 2;
  for (let at = cell.indexOf('"'); at >= 0; at = cell.indexOf('"', at + 1)) length++;
  return length;
}

/** The parser knows no backslashes, so these escapes are hidden from it as `\x22` and the like. */
const ESCAPED_SYNTAX = /\\([\\",;|\t\n])/g;
const ESCAPE = /\\(x[\da-f]{2}|.)/g;
const CONTROLS: Readonly<Record<string, string>> = {
  0: '\0',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  Z: '\x1a',
};

function inHex(_: string, character: string): string {
  return `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
}

function unescaped(_: string, code: string): string {
  return code.length === 1 ? (CONTROLS[code] ?? code) : String.fromCharCode(parseInt(code.slice(1), 16));
}
