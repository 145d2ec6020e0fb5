import { statSync } from 'node:fs';
import { requireFreeHeap } from '../support/heap.ts';
import { type Columns, ColumnsBuilder } from './columns.ts';
import { isNemesis } from './fault-names.ts';
import { HistoryError, locate } from './history-error.ts';
import { History, NO_REAL_TIME } from './history.ts';
import { type Input, inputOf, type OperationVisitor, type ReadOptions, readInput, visitOperations } from './input.ts';
import { Intake } from './intake.ts';
import type { Operation } from './operation.generated.ts';
import { OutcomeLog } from './outcome-log.ts';
import { type LineFormat, LineSkipper, RowReader } from './formats/rows.ts';
import { locateInReport } from './run-folder.ts';
import { openSource, type Source, sourceName } from './source.ts';

const ENTRIES_PER_HEAP_CHECK = 1024;

/**
 * Reads a history from a file, a stream, or the folder of an etcd robustness report.
 *
 * @throws HistoryError with file, line and field, for the first error: bytes that do not match the format, a field that
 * violates the schema, or operations that contradict each other; RangeError if the history would fill Node's heap
 *
 * @example
 * ```ts
 * import { readHistory } from 'capcheck';
 *
 * const history = await readHistory('store/latest/history.edn');
 * const timeouts = history.of('write').filter(({ outcome }) => outcome === 'info');
 * ```
 */
export async function readHistory(source: Source, options: ReadOptions = {}): Promise<History> {
  const operations: Operation[] = [];
  const { hasRealTime } = await readOperations(source, options, (operation) => {
    if (operations.push(operation) % ENTRIES_PER_HEAP_CHECK === 0) requireFreeHeap();
  });
  // Don't check the times again: the intake has already done so, with line numbers in its errors.
  return new History(operations, { approximateTime: true, hasRealTime });
}

/** An operation as a program records it: `index`, `time` and `value` may be missing. */
export type OperationRecord = Pick<Operation, 'process' | 'type' | 'f'> & Partial<Operation>;

/**
 * Builds a history from records in memory. As in a file, missing fields are filled in, and clients may have names.
 *
 * @throws HistoryError with the position of the first invalid record
 *
 * @example
 * ```ts
 * import { historyFrom } from 'capcheck';
 *
 * const history = historyFrom([
 *   { process: 0, type: 'invoke', f: 'write', value: 1 },
 *   { process: 0, type: 'info', f: 'write', value: 1, error: 'timeout' },
 * ]);
 * ```
 */
export function historyFrom(records: readonly OperationRecord[]): History {
  const intake = new Intake({ renumber: true, independent: false });
  const operations = records.map((record, operation) => {
    try {
      return intake.accept(record);
    } catch (error) {
      throw locate(error, { operation });
    }
  });
  return new History(operations, { approximateTime: true });
}

/**
 * Passes the operations of a file or a stream to `visit` one by one, in order, without storing them.
 *
 * @returns whether the file records real time (see `History.hasRealTime`)
 * @throws HistoryError like `readHistory`
 */
export async function readOperations(
  source: Source,
  options: ReadOptions,
  visit: OperationVisitor,
): Promise<{ readonly hasRealTime: boolean }> {
  return within(source, async () => visitOperations(await open(source, options), options, visit));
}

/**
 * Reads a history directly into columns, without creating an object for each operation, for histories with millions of
 * operations.
 *
 * @throws HistoryError like `readHistory`, and for a file that does not record real time
 */
export async function readColumns(source: Source, options: ReadOptions = {}): Promise<Columns> {
  return within(source, async () => {
    const input = await open(source, options);
    const builder = new ColumnsBuilder(input.lines === undefined ? 0 : expectedLines(input));
    const outcomes = options.onOutcomes && new OutcomeLog(options.outageNanos);
    const take = (operation: Operation): void => {
      builder.push(operation);
      outcomes?.push(operation);
    };
    const rowReader = (lines: LineFormat) => new RowReader(input.intake, builder, lines, outcomes);
    const { hasRealTime } = await readInput(input, rowReader, take);
    if (!hasRealTime) throw new HistoryError(NO_REAL_TIME);
    if (outcomes) options.onOutcomes?.(outcomes);
    return builder.finish();
  });
}

/** Operations with the lines on which they start. */
export interface FoundOperations {
  readonly operations: readonly { readonly operation: Operation; readonly line: number }[];
  /** The nemesis entries that precede the last operation found. */
  readonly events: readonly Operation[];
  /** Whether the file has times. Otherwise `time` is the index. */
  readonly isTimed: boolean;
}

/**
 * Finds operations by their indices in a file that was read before. Other lines are skipped without being parsed, if
 * the format allows it.
 */
export async function findOperations(
  source: Source,
  options: ReadOptions,
  indices: readonly number[],
): Promise<FoundOperations> {
  const operations: { operation: Operation; line: number }[] = [];
  const events: Operation[] = [];
  const missing = new Set(indices);
  const allFound = new Error('all operations were found');
  const input = await open(source, options);
  const { intake } = input;
  const take = (operation: Operation, line: number): void => {
    if (isNemesis(operation.process)) events.push({ ...operation, process: 'nemesis' });
    if (missing.delete(operation.index)) operations.push({ operation, line });
    if (missing.size === 0) throw allFound;
  };
  try {
    await readInput(input, (lines) => new LineSkipper(intake, lines.scanner(intake.independent), missing), take);
  } catch (error) {
    if (error !== allFound) throw error;
  }
  const isTimed = intake.sequence.isTimed && operations.some(({ operation }) => operation.time !== operation.index);
  return { operations, events, isTimed };
}

/** Lower bound for the length of a usual line in bytes. */
const MIN_LINE_BYTES = 40;

/** Estimates the number of lines in a file from the length of its first lines. */
function expectedLines({ size = 0, head }: Input): number {
  let lines = 1;
  for (let at = head.indexOf(NEWLINE); at >= 0; at = head.indexOf(NEWLINE, at + 1)) lines++;
  return Math.ceil(Math.min((1.02 * size * lines) / head.length, size / MIN_LINE_BYTES));
}

const NEWLINE = 10;

async function open(source: Source, options: ReadOptions): Promise<Input> {
  return inputOf(await openSource(source, options.live?.(), options.encoding), options);
}

/**
 * Adds the file name and line number to an error that refers to an operation by position. This rereads the file, so a
 * pipe gets no line number. Other errors are returned unchanged.
 *
 * @param path the file that the history was read from
 */
export async function locateInFile(error: unknown, path: string, options: ReadOptions): Promise<unknown> {
  if (!(error instanceof HistoryError) || error.place.operation === undefined || error.place.line !== undefined)
    return error;
  if (!statSync(path).isFile()) return error.within({ file: path });
  let left = error.place.operation;
  try {
    // The reader adds the current line number to any error that the visitor throws.
    await readOperations(path, options, () => {
      if (left-- === 0) throw error;
    });
  } catch (located) {
    return located;
  }
  return error;
}

async function within<Result>(source: Source, read: () => Promise<Result>): Promise<Result> {
  try {
    return await read();
  } catch (error) {
    throw locate(typeof source === 'string' ? locateInReport(error, source) : error, { file: sourceName(source) });
  }
}
