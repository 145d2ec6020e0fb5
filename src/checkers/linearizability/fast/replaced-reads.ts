// Finds reads that returned a value which had certainly been replaced before they began, in O(n log n). A value is
// confirmed once its write or a read of it returns. Value A has certainly been replaced when a value B is confirmed
// whose write began after A was confirmed. This finds most stale reads, but misses those that involve overlapping
// writes. The rule is our own, and only chooses which violation to report.
//
//     client 0   |─ write 1 ─|  |──────────── write 2 ────────────|
//     client 1                     |─ read 2 ─|  |─ read 1 ─|
//
// Write 2 began after 1 was confirmed, and read 2 confirms 2. So read 1 is stale, and read 2 is part of the proof.
import { firstAtLeast } from '../../../support/binary-search.ts';
import { type CallTable, NEVER, NONE } from '../call-table.ts';
import { rowsSortedBy, rowsWhere, sortedRows } from '../sorted-rows.ts';

/** A register's calls by value. Values are numbered from 0, which is the initial one. */
interface Written {
  readonly valueCount: number;
  /** The value that a call wrote or read, or NONE. */
  readonly valueOf: (row: number) => number;
  /** The row that wrote a value, or NONE. */
  readonly writerOf: (value: number) => number;
  /** Whether a call only read. */
  readonly isRead: (row: number) => boolean;
}

interface ReplacedReads {
  /** All stale reads, in the order of their returns. */
  readonly rows: readonly number[];
  readonly first: number;
  /** The value that had definitely replaced the first stale read's result. */
  readonly newer: number;
  /** Reads of the old or the newer value that are needed to prove the replacement, when the writes alone do not. */
  readonly proof: readonly number[];
}

export function findReplacedReads(calls: CallTable, register: Written): ReplacedReads | undefined {
  const { valueCount, valueOf, writerOf, isRead } = register;
  // For each value, the first return that proves its presence. The initial value precedes all others.
  const confirmers = new Int32Array(valueCount).fill(NONE);
  const confirmerOf = (value: number): number => confirmers[value]!;
  const confirmedAt = (value: number): number => {
    if (value === 0) return -1;
    return confirmerOf(value) === NONE ? NEVER : calls.endOf(confirmerOf(value));
  };
  for (let row = 0; row < calls.length; row++) {
    const value = valueOf(row);
    if (value !== NONE && calls.endOf(row) < confirmedAt(value)) confirmers[value] = row;
  }

  const writeStartOf = (value: number): number => calls.startOf(writerOf(value));
  const confirmed = rowsWhere(valueCount, (value) => writerOf(value) !== NONE && confirmedAt(value) !== NEVER);
  const written = rowsSortedBy(confirmed, writeStartOf);
  const writeStarts = written.map(writeStartOf);
  // `earliest[i]` is the value that was observed earliest among `written[i]` and all later writes.
  const earliest = new Int32Array(written.length);
  for (let i = written.length - 1; i >= 0; i--) {
    const value = written[i]!;
    const later = earliest[i + 1];
    earliest[i] = later === undefined || confirmedAt(value) < confirmedAt(later) ? value : later;
  }

  const stale: { readonly row: number; readonly newer: number }[] = [];
  for (const row of sortedRows(calls.ret)) {
    if (!isRead(row) || !calls.hasReturned(row)) continue;
    const newer = earliest[firstAtLeast(writeStarts, 0, written.length, confirmedAt(valueOf(row)))];
    if (newer !== undefined && confirmedAt(newer) < calls.startOf(row)) stale.push({ row, newer });
  }
  if (stale[0] === undefined) return undefined;
  const { row: first, newer } = stale[0];
  const proof = [confirmerOf(valueOf(first)), confirmerOf(newer)].filter((row) => row !== NONE && isRead(row));
  return { rows: stale.map(({ row }) => row), first, newer, proof };
}
