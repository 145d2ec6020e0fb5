// Reads a history from bytes, wherever they come from. `read.ts` adds files and Node's streams.
import type { ReaderAssumption } from './assumption.ts';
import { concat, copyOf, utf8Of } from './bytes.ts';
import { isPlainObject } from './canonical.ts';
import { type AssumedTimeUnit, inferTimeUnit, type TimeUnit } from './clock.ts';
import { type Conversion, ForeignRecords, mayBeForeign, timesOf } from './foreign-records.ts';
import { detectFormat, type Format, locating, type RecordReader } from './format.ts';
import { HistoryError } from './history-error.ts';
import { Processes } from './history.ts';
import { Intake } from './intake.ts';
import type { Operation } from './operation.generated.ts';
import { OutcomeLog } from './outcome-log.ts';
import { type LineFormat, OperationReader, type UsualLines } from './rows.ts';

export interface ReadOptions extends Conversion {
  /** Default: detected from the content. */
  readonly format?: Format;
  /** Splits the value `[key, value]` of client operations; the key becomes the extra field `key`. Default: false. */
  readonly independent?: boolean;
  /**
   * Tolerates other tools' quirks: a process that continues after `info` is renumbered, time may go back slightly, and
   * indices may have gaps. If false, these are errors. Default: true.
   */
  readonly renumber?: boolean;
  /** Called if the file has numeric times and `timeUnit` is not given. */
  readonly onAssumedTimeUnit?: (assumed: AssumedTimeUnit) => void;
  /** Called for each client operation field that only some checks use, such as `final?` or `commitTimestamp`. */
  readonly onOtherField?: (name: string) => void;
  /** Called with a caveat for the verdict if the file looks incomplete: it skips an index, or ends mid-line. */
  readonly onIncomplete?: (assumption: string) => void;
  /** Called with what the reader took for granted, perhaps once on each pass over the file. */
  readonly onAssumption?: (assumption: ReaderAssumption) => void;
  /** Called on each pass over the file with an outcome log, which is complete once the pass ends. */
  readonly onOutcomes?: (outcomes: OutcomeLog) => void;
  /** Makes the outcome log detailed enough to find every outage longer than this. */
  readonly outageNanos?: number;
  /** Returns the bytes of a source that is still being written (see `openSource`), or undefined to read it by name. */
  readonly live?: () => AsyncIterable<Buffer> | undefined;
}

/** Readers are loaded on demand, since loading all of them takes longer than reading most files. */
const readers: Readonly<Record<Format, () => Promise<RecordReader>>> = {
  jsonl: async () => (await import('./json/read-jsonl.ts')).readJsonl,
  json: async () => (await import('./json/read-json.ts')).readJsonArray,
  csv: async () => (await import('./csv.ts')).readCsv,
  edn: async () => (await import('./edn/read-edn.ts')).readEdn,
  'jepsen-text': async () => (await import('./jepsen/read-jepsen.ts')).readJepsenText,
  'jepsen-log': async () => (await import('./jepsen/read-jepsen.ts')).readJepsenLog,
  'jepsen-store': async () => (await import('./jepsen/read-store.ts')).readJepsenStore,
  plume: async () => (await import('./plume.ts')).readPlume,
  awdit: async () => (await import('./sessions.ts')).readAwdit,
  dbcop: async () => (await import('./sessions.ts')).readDbcop,
  'dbcop-text': async () => (await import('./sessions.ts')).readDbcopText,
  'dbcop-binary': async () => (await import('./sessions.ts')).readDbcopBinary,
};

export interface OpenedSource {
  /** In bytes; undefined for compressed files and streams. */
  readonly size: number | undefined;
  /** The first 65,536 bytes or more (fewer if the source is shorter, or pauses), without a byte order mark. */
  readonly head: Uint8Array;
  /** All bytes, including the first ones. A chunk may be overwritten by the next one. */
  readonly chunks: AsyncIterable<Uint8Array>;
  /** Closes a source whose chunks were never read. */
  readonly close: () => Promise<unknown>;
}

const HEAD_BYTES = 64 * 1024;
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];

/** Reads the head of a source. An empty chunk is a pause, which ends the head early. */
export async function openChunks(rest: AsyncGenerator<Uint8Array>): Promise<OpenedSource> {
  const pieces: Uint8Array[] = [];
  let held = 0;
  while (held < HEAD_BYTES) {
    const next = await rest.next();
    if (next.done === true || (next.value.length === 0 && hasLine(pieces))) break;
    pieces.push(copyOf(next.value));
    held += next.value.length;
  }
  const bytes = concat(pieces);
  const head = BYTE_ORDER_MARK.every((byte, i) => bytes[i] === byte) ? bytes.subarray(BYTE_ORDER_MARK.length) : bytes;
  return { size: undefined, head, chunks: prepend(head, rest), close: () => rest.return(undefined) };
}

/** Whether the bytes have a complete line that is not blank, from which the format can be detected. */
function hasLine(pieces: readonly Uint8Array[]): boolean {
  return utf8Of(concat(pieces)).trimStart().includes('\n');
}

async function* prepend(head: Uint8Array, rest: AsyncGenerator<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield head;
    yield* rest;
  } finally {
    // Close the file even if the reader stops within the head.
    await rest.return(undefined);
  }
}

/** A source whose format is known. */
export interface Input {
  readonly size: number | undefined;
  readonly head: Uint8Array;
  readonly format: Format;
  readonly chunks: AsyncIterable<Uint8Array>;
  readonly intake: Intake;
  /** The options of the conversion, with the inferred time unit. */
  readonly conversion: ReadOptions;
  /** The fast byte-level reader, if it can be used: one operation on each line, and no conversion. */
  readonly lines: LineFormat | undefined;
}

/** Formats that do not define the unit of their times. */
const FORMATS_WITHOUT_UNIT: readonly Format[] = ['jsonl', 'json', 'csv', 'edn'];

/** Formats in which a truncated line may still be valid. */
const FORMATS_WITH_OPEN_LINES: readonly Format[] = ['csv', 'jepsen-text', 'jepsen-log', 'awdit', 'dbcop-text'];
const NEWLINE = 10;

async function* watchEnd(
  chunks: AsyncIterable<Uint8Array>,
  onIncomplete: (assumption: string) => void,
): AsyncGenerator<Uint8Array> {
  let lastByte = NEWLINE;
  for await (const chunk of chunks) {
    lastByte = chunk.at(-1) ?? lastByte;
    yield chunk;
  }
  if (lastByte !== NEWLINE) onIncomplete('the last line is not truncated, although its newline is missing');
}

/** Detects the format and the unit of time. Closes the source if that fails. */
export async function inputOf({ size, head, chunks, close }: OpenedSource, options: ReadOptions): Promise<Input> {
  try {
    const format = options.format ?? detectFormat(head);
    const hasFreeUnit = FORMATS_WITHOUT_UNIT.includes(format);
    if (!hasFreeUnit && options.timeUnit !== undefined)
      throw new HistoryError(`--time-unit (\`timeUnit\`) does not apply to the format ${format}`);
    const { renumber = true, independent = false, onOtherField, onIncomplete } = options;
    const intake = new Intake({ renumber, independent, onOtherField, onIncomplete });
    const sample = hasFreeUnit && intake.renumber ? await firstRecords(format, head, options) : [];
    const timeUnit = options.timeUnit ?? assumeTimeUnit(sample, options);
    const needsConversion =
      options.names !== undefined || options.sorted === true || timeUnit !== 'ns' || (renumber && mayBeForeign(sample));
    const lines = needsConversion ? undefined : await lineFormat(format, head);
    const watched = onIncomplete && FORMATS_WITH_OPEN_LINES.includes(format) ? watchEnd(chunks, onIncomplete) : chunks;
    return { size, head, format, chunks: watched, intake, conversion: { ...options, timeUnit }, lines };
  } catch (error) {
    await close();
    throw error;
  }
}

/** The number of records from which the unit of time is inferred. */
export const SAMPLE_RECORDS = 32;
const SAMPLE_CHUNK_BYTES = 4096;

/**
 * Splits the head into small chunks. A reader decodes a whole chunk at once, and we need only a few records from what
 * may be a mebibyte.
 */
async function* inSmallChunks(head: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < head.length; at += SAMPLE_CHUNK_BYTES) yield head.subarray(at, at + SAMPLE_CHUNK_BYTES);
}

/** The first records in the head of a file. Errors are left to the main pass, since the head may end inside a record. */
async function firstRecords(format: Format, head: Uint8Array, { names }: ReadOptions): Promise<readonly unknown[]> {
  const records: unknown[] = [];
  const read = await readers[format]();
  try {
    await read(
      inSmallChunks(head),
      (record) => {
        if (records.push(record) === SAMPLE_RECORDS) throw new HistoryError('end of the sample');
      },
      names,
    );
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

async function lineFormat(format: Format, head: Uint8Array): Promise<LineFormat | undefined> {
  if (format === 'jsonl') return (await import('./json/read-jsonl.ts')).jsonLines;
  if (format !== 'edn') return undefined;
  const { isOneMapPerLine, ednLines } = await import('./edn/read-edn.ts');
  return isOneMapPerLine(head) ? ednLines : undefined;
}

/** Takes an operation, its line, and whether the source records real time (see `History.hasRealTime`). */
export type OperationVisitor = (operation: Operation, line: number, hasRealTime: boolean) => void;

/** Reads typical lines with `readerFor` where possible. Parses all other records and passes them to `take`. */
export async function readInput(
  input: Input,
  readerFor: (lines: LineFormat) => UsualLines,
  take: OperationVisitor,
): Promise<{ readonly hasRealTime: boolean }> {
  const { lines, chunks, intake } = input;
  if (lines === undefined) return readRecords(input, take);
  // Lines that the fast scanner can't read may use any time format that `readRecords` accepts, so convert their times.
  const records = new ForeignRecords(() => undefined, {});
  await lines.read(chunks, readerFor(lines), (record, line) =>
    take(intake.accept(intake.renumber ? records.withTime(record, intake.sequence.isTimed) : record), line, true),
  );
  return { hasRealTime: true };
}

/** Converts and validates each record, and passes it to `take`. */
async function readRecords(
  { format, chunks, intake, conversion }: Input,
  take: OperationVisitor,
): Promise<{ readonly hasRealTime: boolean }> {
  const accept = locating((record, line) => take(intake.accept(record), line, records.hasRealTime));
  const records: ForeignRecords = new ForeignRecords(accept, conversion);
  const convert = locating((record, line) => records.push(record, line));
  const read = await readers[format]();
  await read(chunks, intake.renumber ? convert : accept, conversion.names);
  records.finish();
  return records;
}

/**
 * Passes the operations to `visit` one by one, and checks that each process alternates invocations and completions.
 *
 * @returns whether the source records real time (see `History.hasRealTime`)
 * @throws HistoryError with line and field
 */
export function visitOperations(
  input: Input,
  options: ReadOptions,
  visit: OperationVisitor,
): Promise<{ readonly hasRealTime: boolean }> {
  const processes = new Processes();
  let position = 0;
  const outcomes = options.onOutcomes && new OutcomeLog(options.outageNanos);
  if (outcomes) options.onOutcomes?.(outcomes);
  const take = (operation: Operation, line: number, hasRealTime = true): void => {
    processes.add(operation, position++);
    outcomes?.push(operation);
    visit(operation, line, hasRealTime);
  };
  return readInput(input, (lines) => new OperationReader(input.intake, lines, take), take);
}
