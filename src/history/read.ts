import { statSync } from 'node:fs';
import { type Columns, ColumnsBuilder } from './columns.ts';
import { type Conversion, ForeignRecords, isForeign } from './foreign-records.ts';
import { detectFormat, type Format, type RecordReader, type RecordSink } from './format.ts';
import { HistoryError, locate } from './history-error.ts';
import { History, Processes } from './history.ts';
import { Intake } from './intake.ts';
import type { Operation } from './operation.generated.ts';
import { codeOfType } from './operation.ts';
import { type LineFormat, LineSkipper, RowReader } from './rows.ts';
import { nameOf, openSource, type Source } from './source.ts';

const NO_REAL_TIME =
  'has completions only, so it does not say what came before what; ask it for an isolation level that needs no real time';

export interface ReadOptions extends Conversion {
  /** Default: detected from the content. */
  readonly format?: Format;
  /** Splits the value `[key, value]` of client operations; the key becomes the extra field `key`. Default: false. */
  readonly independent?: boolean;
  /**
   * Accepts irregularities of other tools: a process that continues after `info` gets a new number, time may go back a
   * little, and indices may have gaps. With false, these are errors. Default: true.
   */
  readonly renumber?: boolean;
}

/** Only what a file needs is loaded: all of it takes longer than most files. */
const readers: Readonly<Record<Format, () => Promise<RecordReader>>> = {
  jsonl: async () => (await import('./json/read-jsonl.ts')).readJsonl,
  json: async () => (await import('./json/read-json.ts')).readJson,
  edn: async () => (await import('./edn/read-edn.ts')).readEdn,
  'jepsen-text': async () => (await import('./jepsen/read-jepsen.ts')).readJepsenText,
  'jepsen-log': async () => (await import('./jepsen/read-jepsen.ts')).readJepsenLog,
  'jepsen-store': async () => (await import('./jepsen/read-store.ts')).readJepsenStore,
  plume: async () => (await import('./sessions.ts')).readPlume,
  awdit: async () => (await import('./sessions.ts')).readAwdit,
  dbcop: async () => (await import('./sessions.ts')).readDbcop,
  'dbcop-binary': async () => (await import('./sessions.ts')).readDbcopBinary,
};

/**
 * Reads a history from a file or a stream.
 *
 * @throws HistoryError with file, line and field, for the first error: bytes that do not match the format, a field that
 * violates the schema, or operations that contradict each other
 */
export async function readHistory(source: Source, options: ReadOptions = {}): Promise<History> {
  const operations: Operation[] = [];
  const { hasRealTime } = await readOperations(source, options, (operation) => operations.push(operation));
  // If time must not go back, the intake has already checked it and reported the line.
  return new History(operations, { approximateTime: true, hasRealTime });
}

/** An operation as a program records it: `index`, `time` and `value` may be missing. */
export type OperationRecord = Pick<Operation, 'process' | 'type' | 'f'> & Partial<Operation>;

/**
 * A history of records in memory, by the rules for lines of a file: what is missing is filled in, and clients may have names.
 *
 * @throws HistoryError with the position of the first invalid record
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
  visit: (operation: Operation, line: number) => void,
): Promise<{ readonly hasRealTime: boolean }> {
  return within(source, async () => {
    const input = await open(source, options);
    const processes = new Processes();
    let position = 0;
    return readRecords(input, options, (operation, line) => {
      processes.step(processes.idOf(operation.process), codeOfType(operation.type), position++);
      visit(operation, line);
    });
  });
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
    const { lines, chunks, intake } = input;
    const builder = new ColumnsBuilder(lines === undefined ? 0 : expectedLines(input));
    if (lines !== undefined)
      await lines.read(chunks, unusualLines(input), new RowReader(intake, builder, lines), (operation) =>
        builder.push(operation),
      );
    else {
      const { hasRealTime } = await readRecords(input, options, (operation) => builder.push(operation));
      if (!hasRealTime) throw new HistoryError(NO_REAL_TIME);
    }
    return builder.finish();
  });
}

/** Operations with the lines on which they start. */
export interface FoundOperations {
  readonly operations: readonly { readonly operation: Operation; readonly line: number }[];
  /** The operations of the nemesis before the last one found. */
  readonly events: readonly Operation[];
  /** Whether the file has times. Otherwise `time` is the position. */
  readonly isTimed: boolean;
}

/** Names under which harnesses record their faults. */
const NEMESIS = /nemesis|chaos|fault/i;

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
  const { lines, chunks, intake } = input;
  const take = (operation: Operation, line: number): void => {
    if (typeof operation.process === 'string' && NEMESIS.test(operation.process))
      events.push({ ...operation, process: 'nemesis' });
    if (missing.delete(operation.index)) operations.push({ operation, line });
    if (missing.size === 0) throw allFound;
  };
  try {
    if (lines === undefined) await readRecords(input, options, take);
    else
      await lines.read(
        chunks,
        unusualLines(input),
        new LineSkipper(intake, lines.scanner(intake.independent), missing),
        take,
      );
  } catch (error) {
    if (error !== allFound) throw error;
  }
  const isTimed = intake.sequence.isTimed && operations.some(({ operation }) => operation.time !== operation.index);
  return { operations, events, isTimed };
}

/** Lower bound for the length of a usual line in bytes. */
const SHORTEST_LINE = 40;

/** Estimates the number of lines in a file from the length of its first lines. */
function expectedLines({ size = 0, head }: Input): number {
  let lines = 1;
  for (let at = head.indexOf(NEWLINE); at >= 0; at = head.indexOf(NEWLINE, at + 1)) lines++;
  return Math.ceil(Math.min((1.02 * size * lines) / head.length, size / SHORTEST_LINE));
}

const NEWLINE = 10;

interface Input {
  readonly size: number | undefined;
  readonly head: Buffer;
  readonly format: Format;
  readonly chunks: AsyncIterable<Buffer>;
  readonly intake: Intake;
  /** The fast byte-level reader, if it can be used: one operation on each line, and no renaming. */
  readonly lines: LineFormat | undefined;
}

async function open(source: Source, options: ReadOptions): Promise<Input> {
  const { size, head, chunks, close } = await openSource(source);
  const format = options.format ?? (await formatOf(head, close));
  const intake = new Intake({ renumber: options.renumber ?? true, independent: options.independent ?? false });
  const isRenamed = options.names !== undefined || options.sorted === true;
  const lines = isRenamed ? undefined : await lineFormat(format, head, options);
  return { size, head, format, chunks, intake, lines };
}

async function formatOf(head: Buffer, close: () => Promise<unknown>): Promise<Format> {
  try {
    return detectFormat(head);
  } catch (error) {
    await close();
    throw error;
  }
}

async function lineFormat(format: Format, head: Buffer, { renumber }: ReadOptions): Promise<LineFormat | undefined> {
  const unlessForeign = (lines: LineFormat) => (renumber !== false && isForeign(head, lines.parse) ? undefined : lines);
  if (format === 'jsonl') return unlessForeign((await import('./json/read-jsonl.ts')).jsonLines);
  if (format !== 'edn') return undefined;
  const { isOneMapALine, ednLines } = await import('./edn/read-edn.ts');
  return isOneMapALine(head) ? unlessForeign(ednLines) : undefined;
}

/** Takes the lines that the fast reader leaves to the parser, whose times may be spelt as for `readRecords`. */
function unusualLines({ head, intake }: Input): Pick<Intake, 'accept'> {
  if (!intake.renumber) return intake;
  const records = new ForeignRecords(() => undefined, head, {});
  return { accept: (record) => intake.accept(records.withTime(record, intake.sequence.isTimed)) };
}

async function readRecords(
  { head, format, chunks, intake }: Input,
  { renumber = true, ...conversion }: ReadOptions,
  take: (operation: Operation, line: number) => void,
): Promise<{ readonly hasRealTime: boolean }> {
  const accept: RecordSink = (record, line) => {
    try {
      take(intake.accept(record), line);
    } catch (error) {
      throw locate(error, { line });
    }
  };
  const records = new ForeignRecords(accept, head, conversion);
  const convert: RecordSink = (record, line) => {
    try {
      records.push(record, line);
    } catch (error) {
      throw locate(error, { line });
    }
  };
  const read = await readers[format]();
  await read(chunks, renumber ? convert : accept);
  records.finish();
  return records;
}

/**
 * Adds file and line to an error that gives an operation by position, by reading the file again up to there. A pipe
 * can't be read twice, so its line stays unknown. Returns any other error unchanged.
 *
 * @param path the file that the history was read from
 */
export async function locateInFile(error: unknown, path: string, options: ReadOptions): Promise<unknown> {
  if (!(error instanceof HistoryError) || error.place.operation === undefined || error.place.line !== undefined)
    return error;
  if (!statSync(path).isFile()) return error.within({ file: path });
  const { head, format, chunks } = await open(path, options);
  let left = error.place.operation;
  let located = error;
  const stop = (_: unknown, line: number): void => {
    if (left-- > 0) return;
    located = error.within({ file: path, line });
    throw located;
  };
  try {
    const records = new ForeignRecords(stop, head, options);
    const read = await readers[format]();
    await read(chunks, (record, line) => records.push(record, line));
    records.finish();
  } catch (reason) {
    if (reason !== located) throw reason;
  }
  return located;
}

async function within<Result>(source: Source, read: () => Promise<Result>): Promise<Result> {
  try {
    return await read();
  } catch (error) {
    throw locate(error, { file: nameOf(source) });
  }
}
