// Reads tables as databases and spreadsheets export them: a header, and then one record in each row.
import { OUTCOME_FIELDS } from '../../mapping/mapping.ts';
import type { RecordSink, TableOptions } from '../format.ts';
import { HistoryError } from '../../history-error.ts';
import { decodeText, rejectLongOperation } from '../lines.ts';
import { withoutAlignment } from './aligned.ts';
import { CellReader } from './cells.ts';
import { findDialect, findHeader, type Header } from './layout.ts';
import { RowSplitter, type TableCell } from './split-rows.ts';
import { TableSurvey } from './survey.ts';

/** A row of sums has none of these fields. */
const OF_OPERATIONS = ['time', 'call', 'process', 'type', 'f', 'idempotencyKey'];
const TOTAL = /^(?:(?:grand |sub-?)?totals?|sum|summe|gesamt\w*):?$/i;

/**
 * Reads a table with commas, semicolons, tabs or bars between its cells. The text is held until its end, so that all
 * cells decide the types. In a table that is still being written, those before the first pause do.
 */
export async function readTable(
  chunks: AsyncIterable<Uint8Array>,
  sink: RecordSink,
  options: TableOptions = {},
): Promise<void> {
  const theirs = [...(options.names?.fields?.keys() ?? []), ...(options.ignoreFields ?? [])];
  const held: string[] = [];
  let header: Header | undefined;
  let rows: RowSplitter | undefined;
  let rest = '';
  for await (const text of withoutAlignment(decodeText(chunks, () => rows?.line ?? 1))) {
    const end = text.lastIndexOf(header?.newline ?? (text.includes('\n') ? '\n' : '\r')) + 1;
    if (end > 0) held.push(rest + text.slice(0, end));
    rest = end > 0 ? text.slice(end) : rest + text;
    rejectLongOperation(rest.length);
    header ??= findHeader(held.join(''), theirs, false);
    if (text === '' && header !== undefined) rows ??= prepare(held, header, sink, options, false);
    while (rows !== undefined && held.length > 0) rows.take(held.shift()!);
  }
  held.push(rest);
  header ??= findHeader(held.join(''), theirs, true);
  if (header === undefined) return;
  rows ??= prepare(held, header, sink, options, true)!;
  while (held.length > 0) rows.take(held.shift()!, held.length === 0);
}

/** Surveys the rows so far, and returns their reader. Undefined if there are none yet. */
function prepare(
  blocks: readonly string[],
  header: Header,
  sink: RecordSink,
  options: TableOptions,
  isWhole: boolean,
): RowSplitter | undefined {
  const { names, delimiter } = header;
  const fields = names.map((name) => options.names?.fields?.get(name) ?? name);
  const dialect = findDialect(blocks, header);
  const survey = new TableSurvey(names, fields, options);
  const firstPass = new RowSplitter(header, dialect, (cells) => {
    if (kindOfRow(cells, names, fields) === 'record') survey.add(cells);
  });
  blocks.forEach((block, i) => firstPass.take(block, isWhole && i === blocks.length - 1));
  if (survey.rows === 0 && !isWhole) return undefined;

  const columns = names.map((name, i) => new CellReader(name, fields[i]!, survey.typeOf(i, isWhole), delimiter));
  return new RowSplitter(header, dialect, (cells, line) => {
    const kind = kindOfRow(cells, names, fields);
    if (kind === 'remark') options.onRemark?.(line);
    if (kind !== 'record') return;
    if (survey.isEmptyReply(cells)) {
      if (options.emptyReply === 'null') cells[survey.reply] = null;
      if (options.emptyReply === undefined && survey.isEmptyAmbiguous) options.onEmptyReply?.();
    }
    sink(recordOf(cells, columns), line);
  });
}

/** A row is `blank` if it is empty, repeats the header, or counts the rows as `psql` does. A `remark` is a comment or a sum. */
function kindOfRow(
  cells: readonly TableCell[],
  names: readonly string[],
  fields: readonly string[],
): 'record' | 'blank' | 'remark' {
  // Most rows begin with a number or a date.
  const initial = cells[0]?.[0] ?? '';
  if (initial >= '0' && initial <= '9' && cells[0] !== names[0]) return 'record';
  if (cells.every((cell, i) => !cell || cell === names[i])) return 'blank';
  const first = cells.find(Boolean)!;
  if (cells.length === 1 && /^\(\d+ rows?\)$/.test(first)) return 'blank';
  // A spreadsheet fills a comment's row with empty cells.
  if (/^(?:#|\/\/|--)/.test(first) && (cells.length < names.length || cells.filter(Boolean).length === 1))
    return 'remark';
  const isSum =
    TOTAL.test(first) && cells.every((cell, i) => !cell || cell === first || !OF_OPERATIONS.includes(fields[i]!));
  return isSum ? 'remark' : 'record';
}

function recordOf(cells: readonly TableCell[], columns: readonly CellReader[]): Record<string, unknown> {
  const record: Record<string, unknown> = {};
  for (let i = 0; i < Math.max(cells.length, columns.length); i++) {
    const column = columns[i];
    const cell = cells[i];
    if (cell === undefined ? column!.name !== '' : column === undefined && Boolean(cell))
      throw new HistoryError(`has ${cells.length} cells, but the header has ${columns.length}`);
    // Pandas and R write row numbers into a column without a name.
    if (column === undefined || column.name === '') continue;
    const value = cell === null ? null : column.read(cell!);
    if (value !== null || isNullable(column)) record[column.name] = value;
    // A name in --map is no typo just because its column is empty.
    else if (column.name !== column.field) record[column.name] = undefined;
  }
  return record;
}

/** These fields mean something by being there without a value: no return, no error, no previous value, and no outcome. */
function isNullable({ field }: CellReader): boolean {
  return field === 'return' || field === 'error' || field === 'result' || OUTCOME_FIELDS.includes(field);
}
