// Reads tables as databases and spreadsheets export them: a header, and then one record in each row.
import Papa from 'papaparse';
import type { RecordSink } from './format.ts';
import { HistoryError, locate, show } from './history-error.ts';
import { parseJson } from './json/exact-json.ts';
import { decodeText, rejectLongOperation } from './lines.ts';
import { FIELDS, type ForeignNames } from './rename-fields.ts';

const DELIMITERS = [',', ';', '\t', '|'];

/** The header is among this many rows. Those above it are a title. */
const MAX_HEADER_ROW = 20;

/** A column with this many different cells is not worth remembering. */
const MAX_WORDS = 64;

/** These fields mean something by being there without a value: no return, no error, and no previous value. */
const NULLABLE = ['return', 'error', 'result'];

interface Column {
  readonly name: string;
  /** The field of an operation that the column becomes. */
  readonly field: string;
  /** The values of the first few cells that are not lists or objects. Most columns repeat a few. */
  readonly words: Map<string, unknown>;
  /** The decimal separator of its numbers so far. */
  separator?: string;
}

/** Reads a table with commas, semicolons, tabs or bars between its cells. */
export async function readCsv(
  chunks: AsyncIterable<Uint8Array>,
  sink: RecordSink,
  { fields = new Map() }: ForeignNames = {},
): Promise<void> {
  let table: Table | undefined;
  let pending = '';
  for await (const text of decodeText(chunks, () => table?.line ?? 1)) {
    pending += text;
    table ??= findTable(pending, fields, false);
    pending = table?.take(pending, sink, false) ?? pending;
    rejectLongOperation(pending.length, { line: table?.line ?? 1 });
  }
  if (pending.trim() !== '') (table ?? findTable(pending, fields, true)!).take(pending, sink, true);
}

/**
 * Finds the delimiter and the row that give the most known columns.
 *
 * @returns undefined if the header may be still to come
 */
function findTable(text: string, fields: ReadonlyMap<string, string>, isWhole: boolean): Table | undefined {
  const known = new Map<string, string>();
  for (const name of [...FIELDS, ...fields.keys()]) known.set(name.toLowerCase(), name);
  const isKnown = (cell: string): boolean => {
    const name = cell.trim().toLowerCase();
    return known.has(name) || [...known.keys()].some((path) => path.startsWith(`${name}.`));
  };
  const lines = isWhole ? text : text.slice(0, Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1);
  const candidates = DELIMITERS.flatMap((delimiter) =>
    Papa.parse<string[]>(lines, { delimiter, preview: MAX_HEADER_ROW }).data.map((cells, row) => {
      return { delimiter, row, cells, score: cells.filter(isKnown).length };
    }),
  );
  const [best] = candidates.sort((a, b) => b.score - a.score || b.cells.length - a.cells.length);
  if (best !== undefined && best.score >= 2) {
    const names = best.cells.map((cell) => known.get(cell.trim().toLowerCase()) ?? cell.trim());
    const twice = names.find((name, i) => name !== '' && names.indexOf(name) < i);
    if (twice !== undefined) throw new HistoryError(`has two columns named ${show(twice)}`, { line: best.row + 1 });
    if (names.includes('__proto__')) throw new HistoryError('has a column named __proto__', { line: best.row + 1 });
    const columns = names.map((name) => ({ name, words: new Map(), field: fields.get(name) ?? name }));
    return new Table(columns, best.delimiter, best.row + 1);
  }
  if (!isWhole && candidates.every(({ row }) => row < MAX_HEADER_ROW - 1)) return undefined;
  const [widest] = candidates.sort((a, b) => b.cells.length - a.cells.length);
  throw new HistoryError(
    `has no header with the columns of a history, such as process, type, f and value. It has ${widest?.cells.join(', ')}: map the column names with --map (\`names\`)`,
  );
}

/** Turns the rows below a header into records. */
class Table {
  /** The line on which the next row starts. */
  line = 1;
  readonly #columns: readonly Column[];
  readonly #delimiter: string;
  #rowsToSkip: number;
  #newline: '\n' | '\r' | undefined;

  constructor(columns: readonly Column[], delimiter: string, rowsToSkip: number) {
    this.#columns = columns;
    this.#delimiter = delimiter;
    this.#rowsToSkip = rowsToSkip;
  }

  /** Passes on the complete rows of a text, and returns the rest. */
  take(text: string, sink: RecordSink, isLast: boolean): string {
    // Trimming removes the carriage return of a Windows line, so a file may mix both kinds.
    const newline = (this.#newline ??= text.includes('\n') ? '\n' : '\r');
    let start = 0;
    Papa.parse<string[]>(text, {
      delimiter: this.#delimiter,
      newline,
      step: ({ data, errors, meta: { cursor } }) => {
        const isComplete = text[cursor - 1] === newline && cursor > start && errors.length === 0;
        if (cursor >= text.length && !isComplete && !isLast) return;
        const { line } = this;
        for (let at = text.indexOf(newline, start); at >= 0 && at < cursor; at = text.indexOf(newline, at + 1))
          this.line++;
        start = cursor;
        if (this.#rowsToSkip-- > 0) return;
        if (errors.length > 0) throw new HistoryError('a quote in this row is not closed, or not doubled', { line });
        try {
          const record = this.#recordOf(data);
          if (record !== undefined) sink(record, line);
        } catch (error) {
          throw locate(error, { line });
        }
      },
    });
    return text.slice(start);
  }

  /** Undefined for a row that is empty, repeats the header, or counts the rows as `psql` does. */
  #recordOf(cells: readonly string[]): object | undefined {
    const columns = this.#columns;
    if (cells.every((cell, i) => cell.trim() === '' || cell.trim() === columns[i]?.name)) return undefined;
    if (cells.length === 1 && /^\(\d+ rows?\)\s*$/.test(cells[0]!)) return undefined;
    const record: Record<string, unknown> = {};
    for (let i = 0; i < Math.max(cells.length, columns.length); i++) {
      const column = columns[i];
      const cell = cells[i]?.trim();
      if (cell === undefined ? column!.name !== '' : column === undefined && cell !== '')
        throw new HistoryError(`has ${cells.length} cells, but the header has ${columns.length}`);
      // Pandas and R write row numbers into a column without a name.
      if (column === undefined || column.name === '') continue;
      let value = column.words.size < MAX_WORDS ? column.words.get(cell!) : undefined;
      if (value === undefined) {
        value = this.#valueOf(cell!, column);
        if (column.words.size < MAX_WORDS && (value === null || typeof value !== 'object'))
          column.words.set(cell!, value);
      }
      if (value !== null || NULLABLE.includes(column.field)) record[column.name] = value;
      // A name in --map is no typo just because its column is empty.
      else if (column.name !== column.field) record[column.name] = undefined;
    }
    return record;
  }

  /** A cell has no type, so it is JSON if it can be, and otherwise text. */
  #valueOf(cell: string, column: Column): unknown {
    if (SMALL_INTEGER.test(cell) && column.field !== 'final?') return Number(cell);
    if (NULL.test(cell)) return null;
    if (BOOLEAN.test(cell) || (column.field === 'final?' && /^[tf01]$/.test(cell))) return /^[t1]/i.test(cell);
    if (/^[-\d]/.test(cell)) return this.#numberOf(cell, column);
    if (!/^["[{]/.test(cell)) return cell;
    try {
      return parseJson(cell);
    } catch (error) {
      if (column.field !== 'value' && column.field !== 'result') return cell;
      throw new HistoryError(`${show(cell)} is not JSON: ${(error as Error).message}`, { field: column.name });
    }
  }

  #numberOf(cell: string, column: Column): unknown {
    const place = { field: column.name };
    if (ROUNDED.test(cell))
      throw new HistoryError(`${cell} has been rounded by a spreadsheet; export the column as text`, place);
    const hasComma = this.#delimiter === ';' && DECIMAL_COMMA.test(cell);
    const ungrouped = GROUPED.test(cell) ? cell.replaceAll(',', '') : cell;
    const text = hasComma ? cell.replaceAll('.', '').replace(',', '.') : ungrouped;
    if (!NUMBER.test(text)) return cell;
    if (!text.includes('.')) return parseJson(text);
    const separator = hasComma ? ',' : '.';
    if ((column.separator ??= separator) !== separator)
      throw new HistoryError(`${cell} is ambiguous, since the column has both decimal points and commas`, place);
    // As in JSON, a decimal stays exact only as text.
    return text.length > MAX_EXACT_LENGTH || column.field.endsWith('Timestamp') ? text : Number(text);
  }
}

const SMALL_INTEGER = /^(?:0|-?[1-9]\d{0,14})$/;
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d{1,2})?$/i;
/** Semicolons separate the cells where a comma separates the decimals. */
const DECIMAL_COMMA = /^-?(?:\d+|\d{1,3}(?:\.\d{3})+),\d+$/;
/** Without the point, the comma might be a decimal one. */
const GROUPED = /^-?\d{1,3}(?:,\d{3})+\.\d+$/;
/** Spreadsheets save an integer of twelve digits or more in this form. */
const ROUNDED = /^-?\d(?:[.,]\d{1,14})?E\+(?:1[1-9]|[2-9]\d)$/;
/** MySQL and PostgreSQL's text format write `\N`. */
const NULL = /^(?:|null|NULL|\\N)$/;
const BOOLEAN = /^(?:true|false)$/i;
/** Fifteen digits and the point. */
const MAX_EXACT_LENGTH = 16;
