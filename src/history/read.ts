import { statSync } from 'node:fs';
import { isPlainObject } from './canonical.ts';
import { type AssumedTimeUnit, inferTimeUnit, type TimeUnit } from './clock.ts';
import { type Columns, ColumnsBuilder } from './columns.ts';
import { type Conversion, ForeignRecords, isForeign, timesOf } from './foreign-records.ts';
import { detectFormat, type Format, type RecordReader, type RecordSink } from './format.ts';
import { isNemesis } from './fault-names.ts';
import { HistoryError, locate } from './history-error.ts';
import { History, Processes } from './history.ts';
import { Intake } from './intake.ts';
import type { Operation } from './operation.generated.ts';
import { codeOfType } from './operation.ts';
import { OutcomeLog } from './outcome-log.ts';
import { type LineFormat, LineSkipper, OperationReader, RowReader } from './rows.ts';
import { locateInReport } from './run-folder.ts';
import { nameOf, openSource, type Source } from './source.ts';

export const NO_REAL_TIME =
  'the history has no invocations, so it has no real-time order; check an isolation level that does not need one';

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
  /** Called if the file has numeric times and `timeUnit` is not given. */
  readonly onAssumedTimeUnit?: (assumed: AssumedTimeUnit) => void;
  /** Called with the outcomes of all operations, each time that the whole file has been read. */
  readonly onOutcomes?: (outcomes: OutcomeLog) => void;
  /** Returns the bytes of a source that is still being written (see `openSource`), or undefined to read it by name. */
  readonly live?: () => AsyncIterable<Buffer> | undefined;
}

/** Readers are loaded on demand, since loading all of them takes longer than reading most files. */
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
  'dbcop-text': async () => (await import('./sessions.ts')).readDbcopText,
  'dbcop-binary': async () => (await import('./sessions.ts')).readDbcopBinary,
};

/**
 * Reads a history from a file, a stream, or the folder of an etcd robustness report.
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
 * Builds a history from records in memory. As in a file, missing fields are filled in, and clients may have names.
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
    const outcomes = options.onOutcomes && new OutcomeLog();
    const read = await readRecords(input, (operation, line) => {
      processes.step(processes.idOf(operation.process), codeOfType(operation.type), position++);
      outcomes?.push(operation);
      visit(operation, line);
    });
    if (outcomes) options.onOutcomes?.(outcomes);
    return read;
  });
}

/**
 * `readOperations` for a reader that may stop early: `onOutcomes` is called at the start, with a log that then grows,
 * and `visit` learns at once whether the file records real time. Like `readColumns`, it reads usual lines without a parser.
 */
export async function streamOperations(
  source: Source,
  options: ReadOptions,
  visit: (operation: Operation, line: number, hasRealTime: boolean) => void,
): Promise<void> {
  await within(source, async () => {
    const outcomes = new OutcomeLog();
    options.onOutcomes?.(outcomes);
    const input = await open(source, options);
    const { lines, chunks, intake } = input;
    const processes = new Processes();
    let position = 0;
    const take = (operation: Operation, line: number, hasRealTime = true): void => {
      processes.step(processes.idOf(operation.process), codeOfType(operation.type), position++);
      outcomes.push(operation);
      visit(operation, line, hasRealTime);
    };
    if (lines === undefined) await readRecords(input, take);
    else await lines.read(chunks, unusualLines(input), new OperationReader(intake, lines, take), take);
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
    const outcomes = options.onOutcomes && new OutcomeLog();
    const take = (operation: Operation): void => {
      builder.push(operation);
      outcomes?.push(operation);
    };
    if (lines !== undefined)
      await lines.read(chunks, unusualLines(input), new RowReader(intake, builder, lines, outcomes), take);
    else {
      const { hasRealTime } = await readRecords(input, take);
      if (!hasRealTime) throw new HistoryError(NO_REAL_TIME);
    }
    if (outcomes) options.onOutcomes?.(outcomes);
    return builder.finish();
  });
}

/** Operations with the lines on which they start. */
export interface FoundOperations {
  readonly operations: readonly { readonly operation: Operation; readonly line: number }[];
  /** The operations of the nemesis before the last one found. */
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
  const { lines, chunks, intake } = input;
  const take = (operation: Operation, line: number): void => {
    if (isNemesis(operation.process)) events.push({ ...operation, process: 'nemesis' });
    if (missing.delete(operation.index)) operations.push({ operation, line });
    if (missing.size === 0) throw allFound;
  };
  try {
    if (lines === undefined) await readRecords(input, take);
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
const MIN_LINE_BYTES = 40;

/** Estimates the number of lines in a file from the length of its first lines. */
function expectedLines({ size = 0, head }: Input): number {
  let lines = 1;
  for (let at = head.indexOf(NEWLINE); at >= 0; at = head.indexOf(NEWLINE, at + 1)) lines++;
  return Math.ceil(Math.min((1.02 * size * lines) / head.length, size / MIN_LINE_BYTES));
}

const NEWLINE = 10;

interface Input {
  readonly size: number | undefined;
  readonly head: Buffer;
  readonly format: Format;
  readonly chunks: AsyncIterable<Buffer>;
  readonly intake: Intake;
  /** The options of the conversion, with the inferred time unit. */
  readonly conversion: Conversion;
  /** The fast byte-level reader, if it can be used: one operation on each line, and no conversion. */
  readonly lines: LineFormat | undefined;
}

/** Formats that do not define the unit of their times. */
const FORMATS_WITHOUT_UNIT: readonly Format[] = ['jsonl', 'json', 'edn'];

async function open(source: Source, options: ReadOptions): Promise<Input> {
  const { size, head, chunks, close } = await openSource(source, options.live?.());
  try {
    const format = options.format ?? detectFormat(head);
    const hasFreeUnit = FORMATS_WITHOUT_UNIT.includes(format);
    if (!hasFreeUnit && options.timeUnit !== undefined)
      throw new HistoryError(`--time-unit (\`timeUnit\`) does not apply to the format ${format}`);
    const intake = new Intake({ renumber: options.renumber ?? true, independent: options.independent ?? false });
    const sample = hasFreeUnit && intake.renumber ? await firstRecords(format, head) : [];
    const timeUnit = options.timeUnit ?? assumeTimeUnit(sample, options);
    const needsConversion =
      options.names !== undefined || options.sorted === true || timeUnit !== 'ns' || isForeign(sample);
    const lines = needsConversion ? undefined : await lineFormat(format, head);
    return { size, head, format, chunks, intake, conversion: { ...options, timeUnit }, lines };
  } catch (error) {
    await close();
    throw error;
  }
}

/** The number of records from which the unit of time is inferred. */
export const SAMPLE_RECORDS = 32;
const SAMPLE_CHUNK_BYTES = 4096;

/** The head may be a mebibyte long, and a reader decodes a whole chunk at once. */
async function* inSmallChunks(head: Buffer): AsyncGenerator<Buffer> {
  for (let at = 0; at < head.length; at += SAMPLE_CHUNK_BYTES) yield head.subarray(at, at + SAMPLE_CHUNK_BYTES);
}

/** The first records in the head of a file. Errors are left to the main pass, since the head may end inside a record. */
async function firstRecords(format: Format, head: Buffer): Promise<readonly unknown[]> {
  const records: unknown[] = [];
  const read = await readers[format]();
  try {
    await read(inSmallChunks(head), (record) => {
      if (records.push(record) === SAMPLE_RECORDS) throw new HistoryError('end of the sample');
    });
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
  }
  return records;
}

function assumeTimeUnit(sample: readonly unknown[], { names, onAssumedTimeUnit }: ReadOptions): TimeUnit {
  // Times that equal the indices mean that the file has no times (see `History.hasTimes`).
  if (sample.every((record) => isPlainObject(record) && 'index' in record && record['time'] === record['index']))
    return 'ns';
  const assumed = inferTimeUnit(sample.flatMap((record) => timesOf(record, names)));
  if (assumed !== undefined) onAssumedTimeUnit?.(assumed);
  return assumed?.unit ?? 'ns';
}

async function lineFormat(format: Format, head: Buffer): Promise<LineFormat | undefined> {
  if (format === 'jsonl') return (await import('./json/read-jsonl.ts')).jsonLines;
  if (format !== 'edn') return undefined;
  const { isOneMapPerLine, ednLines } = await import('./edn/read-edn.ts');
  return isOneMapPerLine(head) ? ednLines : undefined;
}

/** Accepts the lines that the fast reader leaves to the parser. Their times may have any form that `readRecords` accepts. */
function unusualLines({ intake }: Input): Pick<Intake, 'accept'> {
  if (!intake.renumber) return intake;
  const records = new ForeignRecords(() => undefined, {});
  return { accept: (record) => intake.accept(records.withTime(record, intake.sequence.isTimed)) };
}

async function readRecords(
  { format, chunks, intake, conversion }: Input,
  take: (operation: Operation, line: number, hasRealTime: boolean) => void,
): Promise<{ readonly hasRealTime: boolean }> {
  const accept: RecordSink = (record, line) => {
    try {
      take(intake.accept(record), line, records.hasRealTime);
    } catch (error) {
      throw locate(error, { line });
    }
  };
  const records: ForeignRecords = new ForeignRecords(accept, conversion);
  const convert: RecordSink = (record, line) => {
    try {
      records.push(record, line);
    } catch (error) {
      throw locate(error, { line });
    }
  };
  const read = await readers[format]();
  await read(chunks, intake.renumber ? convert : accept);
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
  const { format, chunks, conversion } = await open(path, options);
  let left = error.place.operation;
  let located = error;
  const stop = (_: unknown, line: number): void => {
    if (left-- > 0) return;
    located = error.within({ file: path, line });
    throw located;
  };
  try {
    const records = new ForeignRecords(stop, conversion);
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
    throw locate(typeof source === 'string' ? locateInReport(error, source) : error, { file: nameOf(source) });
  }
}
