import { crc32 } from 'node:zlib';
import { isDistinctive, MIN_SECRET_LENGTH } from '../../../definition/secrets/secret-names.ts';
import { abbreviate, MAX_LINE_LENGTH } from '../../definition/calls/abbreviate.ts';
import type { CallReply } from '../../definition/calls/call.ts';

const MAX_ROWS = 3;

/** A column of a result. `type` is the protocol's code. */
export interface Column {
  readonly name: string;
  readonly type: number;
}

/** Collects the reply to a query, which has one result for each of its statements. */
export class SqlReply {
  /** The number of rows in the current result so far. */
  rowCount = 0;
  readonly #cells: { readonly column: string; readonly value: string }[] = [];
  #rows: string[] = [];
  readonly #labelledRows: string[] = [];
  readonly #lines: string[] = [];
  #total: number | undefined = undefined;
  #checksum = 0;
  #error: string | undefined = undefined;

  /** @param show called only for the first rows */
  addRow(bytes: Uint8Array, columns: readonly Column[], show: () => readonly string[]): void {
    this.#checksum = crc32(bytes, this.#checksum);
    if (this.rowCount < MAX_ROWS) {
      const values = show();
      this.#rows.push(`(${values.join(', ')})`);
      if (columns.length === values.length)
        this.#labelledRows.push(`(${columns.map(({ name }, i) => `${name}: ${values[i]}`).join(', ')})`);
      for (const [i, { name }] of columns.entries())
        if (isDistinctive(values[i] ?? '')) this.#cells.push({ column: name, value: values[i]! });
    } else if (this.rowCount === MAX_ROWS) this.#rows.push('…');
    this.rowCount++;
  }

  /** Ends a result, and returns its line. */
  endResult(tag: string, rows: number | undefined): string {
    const line = abbreviate(this.rowCount === 0 ? tag : `${tag}: ${this.#rows.join(', ')}`, MAX_LINE_LENGTH);
    if (rows !== undefined) this.#total = (this.#total ?? 0) + rows;
    [this.#rows, this.rowCount] = [[], 0];
    this.#lines.push(line);
    return line;
  }

  fail(error: string): void {
    this.#error ??= error;
  }

  summary(): CallReply {
    const text = abbreviate(this.#error ?? this.#lines.join('; '), MAX_LINE_LENGTH);
    if (this.#error !== undefined) return { text, isError: true };
    if (this.#total === undefined) return { text };
    const rest = this.#lines.length === 1 && this.#total > MAX_ROWS ? `, … (${this.#total} rows)` : '';
    const labelledText = abbreviate(this.#labelledRows.join(', '), 2 * MAX_LINE_LENGTH) + rest;
    const lines = [...this.#lines, labelledText].join();
    const shown = this.#cells.filter(({ value }) => lines.includes(value.slice(0, MIN_SECRET_LENGTH)));
    const cells = shown.map(({ column, value }) => ({ [column]: value }));
    return {
      text,
      ...(this.#labelledRows.length > 0 && { labelledText }),
      ...(cells.length > 0 && { cells }),
      rows: this.#total,
      ...(this.#checksum !== 0 && { checksum: this.#checksum | 0 }),
    };
  }
}
