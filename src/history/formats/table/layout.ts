// Finds out how a table is written: its delimiter, its header, and whether backslashes escape.
import Papa from 'papaparse';
import { HistoryError, show } from '../../history-error.ts';
import { FIELDS } from '../../mapping/mapping.ts';

const DELIMITERS = [',', ';', '\t', '|'];

/** The header is among this many rows. Those above it are a title. */
const MAX_HEADER_ROW = 20;

export interface Header {
  readonly delimiter: string;
  readonly newline: '\n' | '\r';
  /** A known name is spelled as in `FIELDS` or in `--map`. */
  readonly names: readonly string[];
  /** The number of rows up to and including the header. */
  readonly rows: number;
}

/**
 * Finds the delimiter and the row that give the most known columns, or else the most columns.
 *
 * @param theirs the names that the options mention
 * @returns undefined if the header may be still to come
 */
export function findHeader(lines: string, theirs: readonly string[], isWhole: boolean): Header | undefined {
  const known = new Map([...FIELDS, ...theirs].map((name) => [name.toLowerCase(), name]));
  const isKnown = (cell: string): boolean => {
    const name = cell.trim().toLowerCase();
    return known.has(name) || [...known.keys()].some((path) => path.startsWith(`${name}.`));
  };
  // Trimming removes the carriage return of a Windows line, so a file may mix both kinds.
  const newline = lines.includes('\n') ? '\n' : '\r';
  const candidates = DELIMITERS.flatMap((delimiter) =>
    Papa.parse<string[]>(lines, { delimiter, newline, fastMode: false, preview: MAX_HEADER_ROW }).data.map(
      (cells, row) => {
        const count = cells.filter(isKnown).length;
        const width = cells.filter((cell) => /^\s*\p{L}/u.test(cell)).length;
        // One known name may as well be a cell, or a word of the title.
        return { delimiter, row, cells, width, score: count < 2 ? 0 : count };
      },
    ),
  );
  const [best] = candidates.sort((a, b) => b.score - a.score || b.width - a.width);
  const mayFollow = !isWhole && candidates.every(({ row }) => row < MAX_HEADER_ROW - 1);
  if (best === undefined || (best.score === 0 && mayFollow)) return undefined;
  const names = best.cells.map((cell) => known.get(cell.trim().toLowerCase()) ?? cell.trim());
  const rows = best.row + 1;
  const twice = names.find((name, i) => name !== '' && names.indexOf(name) < i);
  if (twice !== undefined) throw new HistoryError(`has two columns named ${show(twice)}`, { line: rows });
  if (names.includes('__proto__')) throw new HistoryError('has a column named __proto__', { line: rows });
  return { delimiter: best.delimiter, newline, names, rows };
}

/**
 * How a cell holds a delimiter or a quote:
 *
 * - `quotes`: in quotes, which are doubled inside, as in RFC 4180;
 * - `backslashes`: behind a backslash, as in the text formats of PostgreSQL and MySQL, where a quote means nothing;
 * - `both`: in quotes, with backslashes inside, as in MySQL's `ENCLOSED BY '"'`.
 */
type Escaping = 'quotes' | 'backslashes' | 'both';

export interface TableDialect {
  readonly escaping: Escaping;
  /** Whether null is `\N`, so that an empty cell and `NULL` are texts. */
  readonly hasEscapedNull: boolean;
}

export function findDialect(blocks: readonly string[], { delimiter }: Header): TableDialect {
  if (!blocks.some((block) => block.includes('\\'))) return { escaping: 'quotes', hasEscapedNull: false };
  const escapedNull = new RegExp(String.raw`(?:^|[${delimiter}])\\N(?:$|[${delimiter}])`, 'm');
  const hasEscapedNull = blocks.some((block) => escapedNull.test(block));
  return { escaping: findEscaping(blocks, delimiter, hasEscapedNull), hasEscapedNull };
}

/** A backslash is an escape only if some cell needs that, and no cell rules it out. */
function findEscaping(blocks: readonly string[], delimiter: string, hasNull: boolean): Escaping {
  const has = (pattern: string): boolean => blocks.some((block) => new RegExp(pattern, 'm').test(block));
  const cell = `(?:^|[${delimiter}])`;
  const inQuotes = String.raw`${cell}"[^"\\\n]*(?:\\[^"][^"\\\n]*)*`;
  if (has(String.raw`${inQuotes}\\"[^"${delimiter}\r\n]`)) return 'both';
  const isNeeded = hasNull || (delimiter === '\t' && has(String.raw`\\[\\\t\n]`));
  const escape = new RegExp(String.raw`\\[\\Nbfnrtv0Z\n${delimiter}]`, 'g');
  const hasOthers = blocks.some((block) => block.replace(escape, '').includes('\\'));
  if (!isNeeded || hasOthers || has(`${inQuotes}""`)) return 'quotes';
  return delimiter === '\t' && !has(`${cell}"[^"\t\n]*[\t\n][^"]*"(?:$|\t)`) ? 'backslashes' : 'both';
}
