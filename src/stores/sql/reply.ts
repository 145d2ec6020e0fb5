import CRC32 from 'crc-32';
import { abbreviate, MAX_LINE_LENGTH } from '../../definition/calls/abbreviate.ts';
import type { CallReply } from '../../history/call.ts';

const MAX_ROWS = 3;

/** Collects the reply to a query, which has one result for each of its statements. */
export class SqlReply {
  /** The number of rows in the current result so far. */
  rowCount = 0;
  #rows: string[] = [];
  readonly #lines: string[] = [];
  #total: number | undefined = undefined;
  #checksum = 0;
  #error: string | undefined = undefined;

  /** @param show called only for the first rows */
  addRow(bytes: Uint8Array, show: () => readonly string[]): void {
    this.#checksum = CRC32.buf(bytes, this.#checksum);
    if (this.rowCount <= MAX_ROWS) this.#rows.push(this.rowCount < MAX_ROWS ? `(${show().join(', ')})` : '…');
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
    return { text, rows: this.#total, ...(this.#checksum !== 0 && { checksum: this.#checksum }) };
  }
}
