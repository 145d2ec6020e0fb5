// Reads a history from bytes, wherever they come from. `read.ts` adds files and Node's streams.
import { assume, type ReaderGuess } from './assumption.ts';
import { concat, copyOf, utf8Of } from './bytes.ts';
import { isPlainObject } from './canonical.ts';
import { detectFormat, type Format, locating, type RecordReader, type RecordSink } from './formats/format.ts';
import { inUtf8 } from './formats/lines.ts';
import { type LineFormat, OperationReader, type UsualLines } from './formats/rows.ts';
import { HistoryError } from './history-error.ts';
import { Processes } from './history.ts';
import { Intake, SORT_HINT } from './intake.ts';
import type { TimeUnit } from './mapping/clock.ts';
import { DURATION_FIELDS, unitInName } from './mapping/durations.ts';
import { type Conversion, ForeignRecords, isLogMessage, timesOf } from './mapping/foreign-records.ts';
import type { Operation } from './operation.generated.ts';
import { OutcomeLog } from './outcome-log.ts';
import { FILE_ORDER, guessAmong, guessesAbout, RecordSample, SORTED } from './proposals/guesses.ts';
import { mayBeForeign } from './proposals/needs-mapping.ts';
import { possibleUnits, UNIT_NAMES } from './proposals/time-unit.ts';
import { countOf } from './text/plain-text.ts';

export interface ReadOptions extends Conversion {
  /** Default: detected from the content. */
  readonly format?: Format;
  /** The encoding of a text, by a name that `TextDecoder` knows, such as `windows-1252`. Default: UTF-8. */
  readonly encoding?: string;
  /** Splits the value `[key, value]` of client operations; the key becomes the extra field `key`. Default: false. */
  readonly independent?: boolean;
  /**
   * Tolerates other tools' quirks: a process that continues after `info` is renumbered, time may go back slightly, and
   * indices may have gaps. If false, these are errors. Default: true.
   */
  readonly renumber?: boolean;
  /** Set this if the check compares times with a duration. A unit that the file does not state is then a guess. */
  readonly measuresTime?: boolean;
  /** Called for each client operation field that only some checks use, such as `final?` or `commitTimestamp`. */
  readonly onOtherField?: (name: string) => void;
  /** Called with a caveat for the verdict if the file looks incomplete: it skips an index, or ends mid-line. */
  readonly onIncomplete?: (assumption: string) => void;
  /**
   * Called with what the reader took for granted, perhaps once on each pass over the file. Without it, a guess that
   * has other readings is a `HistoryError` that names the options that decide it.
   */
  readonly onAssumption?: (assumption: ReaderGuess) => void;
  /** Called on each pass over the file with an outcome log, which is complete once the pass ends. */
  readonly onOutcomes?: (outcomes: OutcomeLog) => void;
  /** Makes the outcome log detailed enough to find every outage longer than this. */
  readonly outageNanos?: number;
  /** Returns the bytes of a source that is still being written (see `openSource`), or undefined to read it by name. */
  readonly live?: () => AsyncIterable<Buffer> | undefined;
}

/** Readers are loaded on demand, since loading all of them takes longer than reading most files. */
const readers: Readonly<Record<Format, () => Promise<RecordReader>>> = {
  jsonl: async () => (await import('./formats/read-jsonl.ts')).readJsonl,
  json: async () => (await import('./formats/read-json.ts')).readJsonArray,
  csv: async () => (await import('./formats/table/read-table.ts')).readTable,
  logfmt: async () => (await import('./formats/read-logfmt.ts')).readLogfmt,
  edn: async () => (await import('./formats/edn/read-edn.ts')).readEdn,
  'jepsen-text': async () => (await import('./formats/jepsen/read-jepsen.ts')).readJepsenText,
  'jepsen-log': async () => (await import('./formats/jepsen/read-jepsen.ts')).readJepsenLog,
  'jepsen-store': async () => (await import('./formats/jepsen/read-store.ts')).readJepsenStore,
  plume: async () => (await import('./formats/plume.ts')).readPlume,
  awdit: async () => (await import('./formats/sessions.ts')).readAwdit,
  dbcop: async () => (await import('./formats/sessions.ts')).readDbcop,
  'dbcop-text': async () => (await import('./formats/sessions.ts')).readDbcopText,
  'dbcop-binary': async () => (await import('./formats/sessions.ts')).readDbcopBinary,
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
export async function openChunks(chunks: AsyncGenerator<Uint8Array>, encoding?: string): Promise<OpenedSource> {
  const rest = encoding === undefined ? chunks : inUtf8(chunks, encoding);
  let isPaused = false;
  const pieces: Uint8Array[] = [];
  let held = 0;
  while (held < HEAD_BYTES) {
    const next = await rest.next();
    if (next.done === true) break;
    isPaused = next.value.length === 0 && hasLine(pieces);
    if (isPaused) break;
    pieces.push(copyOf(next.value));
    held += next.value.length;
  }
  const bytes = concat(pieces);
  const head = BYTE_ORDER_MARK.every((byte, i) => bytes[i] === byte) ? bytes.subarray(BYTE_ORDER_MARK.length) : bytes;
  return { size: undefined, head, chunks: prepend(head, isPaused, rest), close: () => rest.return(undefined) };
}

/** Whether the bytes have a complete line that is not blank, from which the format can be detected. */
function hasLine(pieces: readonly Uint8Array[]): boolean {
  return utf8Of(concat(pieces)).trimStart().includes('\n');
}

async function* prepend(
  head: Uint8Array,
  isPaused: boolean,
  rest: AsyncGenerator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  try {
    yield head;
    if (isPaused) yield new Uint8Array(0);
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
  readonly unitGuess: ReaderGuess | undefined;
  /** The fast byte-level reader, if it can be used: one operation on each line, and no conversion. */
  readonly lines: LineFormat | undefined;
}

/** Formats that do not define the unit of their times. */
const FORMATS_WITHOUT_UNIT: readonly Format[] = ['jsonl', 'json', 'csv', 'logfmt', 'edn'];

/** Formats of logs and tables that any program may have written. In Jepsen's, the order and the fields are certain. */
export const FREE_FORMATS: readonly Format[] = ['jsonl', 'json', 'csv', 'logfmt'];

/** Formats in which a truncated line may still be valid. */
const FORMATS_WITH_OPEN_LINES: readonly Format[] = [
  'csv',
  'logfmt',
  'jepsen-text',
  'jepsen-log',
  'awdit',
  'dbcop-text',
];
const NEWLINE = 10;
const CARRIAGE_RETURN = 13;

async function* watchEnd(
  chunks: AsyncIterable<Uint8Array>,
  onIncomplete: (assumption: string) => void,
): AsyncGenerator<Uint8Array> {
  let lastByte = NEWLINE;
  for await (const chunk of chunks) {
    lastByte = chunk.at(-1) ?? lastByte;
    yield chunk;
  }
  if (lastByte !== NEWLINE && lastByte !== CARRIAGE_RETURN)
    onIncomplete('the last line is not truncated, although its newline is missing');
}

/** Detects the format and the unit of time. Closes the source if that fails. */
export async function inputOf({ size, head, chunks, close }: OpenedSource, options: ReadOptions): Promise<Input> {
  try {
    const format = options.format ?? detectFormat(head);
    const hasFreeUnit = FORMATS_WITHOUT_UNIT.includes(format);
    if (!hasFreeUnit && options.timeUnit !== undefined)
      throw new HistoryError(`--time-unit (\`timeUnit\`) does not apply to the format ${format}`);
    const { renumber = true, independent = false, onOtherField, onIncomplete } = options;
    const allowsRestart = FREE_FORMATS.includes(format) || options.sorted === false;
    const intake = new Intake({ renumber, independent, onOtherField, onIncomplete, allowsRestart });
    const sample = hasFreeUnit && intake.renumber ? await firstRecords(format, head, options) : [];
    const [timeUnit, unitGuess] = timeUnitOf(sample, format, options);
    const needsConversion =
      (options.names ?? options.rows) !== undefined ||
      // The checks of payments look for ignored fields by themselves.
      (options.ignoreFields !== undefined &&
        !sample.some((record) => isPlainObject(record) && record['f'] === 'charge')) ||
      options.sorted === true ||
      timeUnit !== 'ns' ||
      (renumber && mayBeForeign(sample));
    const lines = needsConversion ? undefined : await lineFormat(format, head);
    const watched = onIncomplete && FORMATS_WITH_OPEN_LINES.includes(format) ? watchEnd(chunks, onIncomplete) : chunks;
    return { size, head, format, chunks: watched, intake, conversion: { ...options, timeUnit }, unitGuess, lines };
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
  for (let at = 0; at < head.length; at += SAMPLE_CHUNK_BYTES) {
    yield head.subarray(at, at + SAMPLE_CHUNK_BYTES);
    // A table is held until a pause.
    yield new Uint8Array(0);
  }
}

/** The first records in the head of a file. Errors are left to the main pass, since the head may end inside a record. */
export async function firstRecords(
  format: Format,
  head: Uint8Array,
  { names }: ReadOptions,
  count: number = SAMPLE_RECORDS,
): Promise<readonly unknown[]> {
  const records: unknown[] = [];
  const read = await readers[format]();
  try {
    await read(
      inSmallChunks(head),
      (record) => {
        if (records.push(record) === count) throw new HistoryError('end of the sample');
      },
      // The order of dates has no bearing on the sample.
      { ...(names && { names }), dateOrder: 'dmy' },
    );
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
  }
  return records;
}

/** The unit of numeric times, and the guess if neither the mapping nor Jepsen's convention states it. */
function timeUnitOf(sample: readonly unknown[], format: Format, options: ReadOptions): [TimeUnit, ReaderGuess?] {
  const { names, timeUnit, measuresTime = false } = options;
  const fields = [...(names?.fields ?? [])];
  const [column] = fields.find(([, ours]) => ['time', 'call', 'return'].includes(ours)) ?? [];
  if (timeUnit !== undefined) return [timeUnit];
  // Times that equal the indices mean that the file has no times (see `History.hasTimes`).
  if (sample.every((record) => isPlainObject(record) && 'index' in record && record['time'] === record['index']))
    return ['ns'];
  const possible = possibleUnits(sample.flatMap((record) => timesOf(record, names)));
  if (possible === undefined) return ['ns'];
  // A name is only a hint: nginx's `msec` is in seconds.
  const named = unitInName(column ?? '');
  const isFitting = named !== undefined && possible.units.includes(named);
  const units = [...new Set([isFitting ? named : possible.units[0], ...possible.units, named ?? possible.units[0]])];
  const unit = units[0]!;
  const isJepsens = possible.isConventional && column === undefined && format !== 'csv' && format !== 'logfmt';
  const text = `times are in ${UNIT_NAMES[unit]}`;
  const matters = measuresTime || fields.some(([, ours]) => DURATION_FIELDS.includes(ours));
  if (!matters && (possible.isConventional || isFitting)) return [unit];
  if (!matters || isJepsens || units.length === 1) return [unit, unrivalled(`${text}; if not, set --time-unit`)];
  const readings = units.map((one) => ({
    flags: { timeUnit: one },
    condition: `times are in ${UNIT_NAMES[one]}`,
  }));
  return [unit, guessAmong(text, { readings })];
}

/** A guess for which we know no other reading. It is printed with the verdict. */
export function unrivalled(text: string): ReaderGuess {
  return assume.guessed(text, '', { readings: [] });
}

async function lineFormat(format: Format, head: Uint8Array): Promise<LineFormat | undefined> {
  // The fast reader takes no messages before the first record.
  if (format === 'jsonl' && !/^\s*(?:\{|$)/.test(utf8Of(head.subarray(0, SAMPLE_CHUNK_BYTES)))) return undefined;
  if (format === 'jsonl') return (await import('./formats/read-jsonl.ts')).jsonLines;
  if (format !== 'edn') return undefined;
  const { isOneMapPerLine, ednLines } = await import('./formats/edn/read-edn.ts');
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
  const { format, lines, chunks, intake } = input;
  const remarks: number[] = [];
  const sample = new RecordSample();
  const options = {
    ...input.conversion,
    onRemark: (line: number) => void remarks.push(line),
    onEmptyReply: () => void (sample.hasEmptyReply = true),
  };
  const accept = locating((record, line) => take(intake.accept(record), line, records.hasRealTime));
  const records: ForeignRecords = new ForeignRecords(
    accept,
    options,
    FREE_FORMATS.includes(format) ? sample : undefined,
  );
  try {
    if (lines === undefined) {
      const read = await readers[format]();
      await read(chunks, intake.renumber ? locating((record, line) => records.push(record, line)) : accept, options);
      records.finish();
    } else {
      // Lines that the fast scanner can't read may have any format of time, so convert their times.
      const convert: RecordSink = (record, line) => {
        if (!intake.renumber) accept(record, line);
        else if (isPlainObject(record) && isLogMessage(record, record, true)) {
          remarks.push(line);
          sample.addSkipped(record, line);
        } else accept(records.withTimeAndType(record, intake.sequence.isTimed), line);
      };
      await lines.read(chunks, readerFor(lines), convert, options);
    }
  } catch (error) {
    // An online check ends the reading at its first violation, which may rest on a guess too.
    if (options.live !== undefined) report(assumptionsOf(input, records, sample, remarks), options);
    // In the wrong order, the operations of a client overlap.
    if (!(error instanceof HistoryError) || error.fix !== undefined || !isOrderGuessed(input, records)) throw error;
    throw new HistoryError(`${error.problem}. ${SORT_HINT}`, error.place, { readings: [SORTED] });
  }
  report(assumptionsOf(input, records, sample, remarks), options);
  return { hasRealTime: records.hasRealTime };
}

/** @throws HistoryError for a guess, if the caller takes no assumptions */
function report(assumptions: readonly ReaderGuess[], { onAssumption }: ReadOptions): void {
  for (const assumption of assumptions)
    if (onAssumption !== undefined) onAssumption(assumption);
    else if (assumption.otherwise.readings.length > 0)
      throw new HistoryError(`can be read only by guessing that ${assumption.text}. ${assumption.advice}`);
}

/** What was taken for granted about a file that has been read. */
function assumptionsOf(
  input: Input,
  records: ForeignRecords,
  sample: RecordSample,
  remarks: readonly number[],
): readonly ReaderGuess[] {
  const { format, conversion, unitGuess } = input;
  const guesses = unitGuess === undefined || records.hasPaymentRows ? [] : [unitGuess];
  if (remarks.length > 0)
    guesses.push(unrivalled(`no operation is in ${countOf(remarks.length, 'skipped line')}, from line ${remarks[0]}`));
  if (!FREE_FORMATS.includes(format)) return guesses;
  const hasCalls = sample.records.some((record) => 'call' in record);
  // A history whose operations are only renamed still follows our conventions.
  const hasOwnFields = (conversion.names?.fields?.size ?? 0) > 0;
  const isExport = format === 'csv' || format === 'logfmt' || hasOwnFields || hasCalls;
  guesses.push(...guessesAbout(records, sample, conversion, isExport));
  return isOrderGuessed(input, records) ? [...guesses, FILE_ORDER] : guesses;
}

/** The order of the file is a guess if its times contradict it. */
function isOrderGuessed({ format, intake, conversion }: Input, records: ForeignRecords): boolean {
  if (!FREE_FORMATS.includes(format) || !records.hasRealTime || conversion.sorted !== undefined) return false;
  const { contradictsTimes, hasIndices } = intake.sequence;
  // In a table, an index may be no more than the number of the row.
  const isIndexed = hasIndices && format !== 'csv';
  return !isIndexed && (contradictsTimes || records.hasEarlyTimes);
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
