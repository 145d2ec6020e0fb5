// Rewrites a table that the shell of a database has aligned as one with bars between its cells, line for line.
import { HistoryError } from '../../history-error.ts';

/** A rule of `psql`, `mysql --table` or Markdown, among the first lines. */
export const ALIGNED_TABLE: RegExp = /^(?:[^\n{]*\n){0,3}[+|]?[ :]?-{2,}[ :]?[+|][ :]?-/;

const RULE = /^[+|]?[ :]?-[-+|: ]*$/;
const FOOTER = /^\((\d+) rows?\)$|^(\d+) rows? in set\b/;

const MAX_HEADER_LENGTH = 65_536;

export const EXPORT_AS_CSV = `Export it with: psql --csv -c 'SELECT …', mysql --batch -e 'SELECT …', or sqlite3 -csv -header FILE 'SELECT …'`;

/** Passes the text of any other table on unchanged. An empty text is a pause. */
export async function* withoutAlignment(texts: AsyncIterable<string>): AsyncGenerator<string> {
  let table: AlignedTable | 'plain' | undefined;
  let rest = '';
  for await (const text of texts) {
    rest += text;
    // The rule may be on the second line.
    if (table === undefined && rest.length < MAX_HEADER_LENGTH && !/[\r\n][^\r\n]+[\r\n]/.test(rest)) continue;
    table ??= ALIGNED_TABLE.test(rest.trimStart()) ? new AlignedTable(rest) : 'plain';
    const end = table === 'plain' ? rest.length : rest.lastIndexOf('\n') + 1;
    if (end > 0 || text === '') yield table === 'plain' ? rest : table.convert(rest.slice(0, end));
    rest = rest.slice(end);
  }
  if (rest !== '') yield table instanceof AlignedTable ? table.convert(`${rest}\n`) : rest;
}

class AlignedTable {
  readonly #rule: string;
  readonly #hasBorders: boolean;
  readonly #columns: number;
  /** Lines above this one are a title or a prompt. */
  readonly #firstLine: number;
  #line = 0;
  /** The rules and the rows since the last footer. The header is a row too. */
  #rules = 0;
  #rows = 0;

  constructor(start: string) {
    const lines = start.split('\n').map((line) => line.trimEnd());
    const at = lines.findIndex((line) => RULE.test(line) && /[+|]/.test(line));
    this.#rule = lines[at] ?? '';
    this.#hasBorders = /^[+|]/.test(this.#rule);
    this.#columns = this.#rule.split(/[+|]/).filter(Boolean).length;
    this.#firstLine = this.#rule.startsWith('+') ? at + 1 : at;
  }

  /** @throws HistoryError where the cells can't be told apart */
  convert(lines: string): string {
    return lines.replace(/([^\n]*)\n/g, (_, line: string) => `${this.#convertLine(line.trimEnd())}\n`);
  }

  #convertLine(line: string): string {
    if (++this.#line < this.#firstLine || line === '') return '';
    if (RULE.test(line)) {
      // SQLite draws a rule between all rows once it has wrapped a cell.
      if (++this.#rules > 3) throw this.#error('has cells that span several lines');
      return '';
    }
    const footer = FOOTER.exec(line);
    if (footer !== null) {
      const count = Number(footer[1] ?? footer[2]);
      if (count !== this.#rows - 1) throw this.#error(`counts ${count} rows, but the table has ${this.#rows - 1}`);
      this.#rules = this.#rows = 0;
      return '';
    }
    // A shell may print more below the footer, such as the time that the query took.
    if (this.#rows === 0 && !line.includes('|')) return '';
    this.#rows++;
    const cells = line.split('|').slice(Number(this.#hasBorders), this.#hasBorders ? -1 : undefined);
    // psql puts a plus in the margin of a cell that goes on in the next line.
    const goesOn = line.includes('+|') || (line.endsWith('+') && line.length >= this.#rule.length);
    if (goesOn || cells.length !== this.#columns) throw this.#error('has a cell with a bar or a line break in it');
    return cells.map((cell) => (cell.includes('"') ? `"${cell.trim().replaceAll('"', '""')}"` : cell.trim())).join('|');
  }

  #error(problem: string): HistoryError {
    return new HistoryError(`${problem}. ${EXPORT_AS_CSV}`, { line: this.#line });
  }
}
