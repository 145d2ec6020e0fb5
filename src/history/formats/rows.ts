import { ValueTable } from '../canonical.ts';
import type { ColumnsBuilder } from '../columns.ts';
import type { RecordSink, TableOptions } from './format.ts';
import { locate } from '../history-error.ts';
import type { Intake } from '../intake.ts';
import { FIELD, type LineScanner, NO_MATCH, type ScannedValue } from './line-scanner.ts';
import type { ClientNotes } from '../notes.ts';
import type { Operation } from '../operation.generated.ts';
import type { OutcomeLog } from '../outcome-log.ts';
import { decodeLine, lineBlocks } from './lines.ts';
import { FAIL, OPERATION_TYPES } from '../operation.ts';

const NEWLINE = 10;

/** A format with one operation on each line, most of which need no parser. */
export interface LineFormat {
  /** @param pairs see `LineScanner.pairs` */
  scanner(pairs: boolean): LineScanner;
  /** Parses an array; may throw any error. */
  parse(text: string): unknown;
  /** Offers each line to `usual`, and passes the records of the lines that it rejects to `sink`. */
  read(chunks: AsyncIterable<Uint8Array>, usual: UsualLines, sink: RecordSink, options?: TableOptions): Promise<void>;
}

/** Handles typical lines without allocating an object for each. */
export interface UsualLines {
  /** Takes the bytes of the next lines. */
  open(bytes: Buffer): void;
  /** Returns the start of the next line. If the line needs the parser, returns NO_MATCH and changes nothing. */
  readUsual(start: number, line: number): number;
}

/** Offers each line to `usual`, and passes those that it rejects, with their white space, to `parse`. */
export async function readLines(
  chunks: AsyncIterable<Uint8Array>,
  usual: UsualLines,
  parse: (text: string, line: number, ended: boolean) => void,
): Promise<void> {
  let line = 0;
  const readBlock = (bytes: Buffer, ended: boolean): void => {
    usual.open(bytes);
    for (let start = 0, next = 0; start < bytes.length; start = next) {
      line++;
      next = usual.readUsual(start, line);
      if (next !== NO_MATCH) continue;
      next = bytes.indexOf(NEWLINE, start) + 1 || bytes.length;
      parse(decodeLine(bytes, start, next, line), line, ended);
    }
  };
  for await (const { bytes, ended } of lineBlocks(chunks)) {
    try {
      readBlock(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), ended);
    } catch (error) {
      throw locate(error, { line });
    }
  }
}

/** Skips lines of the usual form, except for some operations. */
export class LineSkipper implements UsualLines {
  readonly #intake: Intake;
  readonly #scanner: LineScanner;
  readonly #wanted: ReadonlySet<number>;
  readonly #fs: ScannedNames;
  #bytes: Buffer = Buffer.alloc(0);

  /** @param wanted indices of operations that are not skipped */
  constructor(intake: Intake, scanner: LineScanner, wanted: ReadonlySet<number>) {
    this.#intake = intake;
    this.#scanner = scanner;
    this.#wanted = wanted;
    this.#fs = new ScannedNames(new ValueTable(), intake.notes);
  }

  open(bytes: Buffer): void {
    this.#bytes = bytes;
    this.#scanner.open(bytes);
  }

  readUsual(start: number): number {
    const scanner = this.#scanner;
    const next = scanner.scan(start);
    if (next === NO_MATCH || this.#fs.idOf(this.#bytes, scanner.fStart, scanner.fEnd) === NO_MATCH) return NO_MATCH;
    const { sequence } = this.#intake;
    if (this.#wanted.has(scanner.index < 0 ? sequence.nextIndex : scanner.index)) return NO_MATCH;
    sequence.advance(scanner.index, scanner.time, scanner.type);
    this.#intake.nameClient(scanner.process, scanner.type);
    return next;
  }
}

/** Reads lines of the usual form directly from bytes into columns. */
export class RowReader implements UsualLines {
  readonly #intake: Intake;
  readonly #builder: ColumnsBuilder;
  readonly #scanner: LineScanner;
  readonly #values: ScannedIds;
  readonly #keys: ScannedIds;
  readonly #fs: ScannedNames;
  readonly #outcomes: OutcomeLog | undefined;
  #bytes: Buffer = Buffer.alloc(0);

  constructor(intake: Intake, builder: ColumnsBuilder, { scanner, parse }: LineFormat, outcomes?: OutcomeLog) {
    this.#outcomes = outcomes;
    this.#intake = intake;
    this.#builder = builder;
    this.#scanner = scanner(intake.independent);
    this.#values = new ScannedIds(builder.values, parse);
    this.#keys = new ScannedIds(builder.keys, parse);
    this.#fs = new ScannedNames(builder.fs, intake.notes);
  }

  open(bytes: Buffer): void {
    this.#bytes = bytes;
    this.#scanner.open(bytes);
  }

  readUsual(start: number): number {
    const scanner = this.#scanner;
    const next = scanner.scan(start);
    if (next === NO_MATCH) return NO_MATCH;
    const { kind, integer } = scanner.value;
    const isPlain = kind === 'null' || kind === 'integer';
    if (!isPlain && !this.#values.take(this.#bytes, scanner.value)) return NO_MATCH;
    const hasKey = scanner.pairs || (scanner.fields & FIELD.key) !== 0;
    if (hasKey && !this.#keys.take(this.#bytes, scanner.key)) return NO_MATCH;
    const f = this.#fs.idOf(this.#bytes, scanner.fStart, scanner.fEnd);
    if (f === NO_MATCH) return NO_MATCH;
    const index = this.#intake.sequence.advance(scanner.index, scanner.time, scanner.type);
    const builder = this.#builder;
    const client = this.#intake.nameClient(scanner.process, scanner.type);
    const process = builder.processes.idOf(client);
    const key = hasKey ? this.#keys.id() : -1;
    const value = kind === 'null' ? 0 : isPlain ? builder.values.idOf(integer) : this.#values.id();
    builder.pushRow(index, process, scanner.type, f, value, key);
    const time = this.#intake.sequence.lastTime ?? index;
    const name = builder.fs.values[f] as string;
    const node = (scanner.fields & FIELD.node) === 0 ? undefined : scalarOf(this.#bytes, scanner.node);
    const error = (scanner.fields & FIELD.error) === 0 ? undefined : scalarOf(this.#bytes, scanner.error);
    if (scanner.type === FAIL) builder.setError(error);
    this.#outcomes?.pushRow(index, time, client, scanner.type, name, scanner.process, error, node);
    return next;
  }
}

/** Reads regular lines into the same operations that the parser and `Intake.accept` would produce. */
export class OperationReader implements UsualLines {
  readonly #intake: Intake;
  readonly #parse: LineFormat['parse'];
  readonly #take: (operation: Operation, line: number) => void;
  /**
   * We first try to scan values as `[key, value]` pairs, even without `independent`, because that avoids the slower
   * parser.
   */
  readonly #pairs: LineScanner;
  readonly #plain: LineScanner;
  #scanner: LineScanner;
  readonly #names = new ValueTable();
  readonly #fs: ScannedNames;
  #bytes: Buffer = Buffer.alloc(0);

  constructor(intake: Intake, { scanner, parse }: LineFormat, take: (operation: Operation, line: number) => void) {
    this.#intake = intake;
    this.#fs = new ScannedNames(this.#names, intake.notes);
    this.#parse = parse;
    this.#take = take;
    this.#scanner = this.#pairs = scanner(true);
    this.#plain = scanner(false);
  }

  open(bytes: Buffer): void {
    this.#bytes = bytes;
    this.#pairs.open(bytes);
    this.#plain.open(bytes);
    this.#scanner = this.#pairs;
  }

  readUsual(start: number, line: number): number {
    const { independent, sequence } = this.#intake;
    let next = this.#scanner.scan(start);
    if (next === NO_MATCH && !independent && this.#scanner.pairs) next = (this.#scanner = this.#plain).scan(start);
    if (next === NO_MATCH) return NO_MATCH;
    const scanner = this.#scanner;
    const hasKeyField = (scanner.fields & FIELD.key) !== 0;
    const key = scanner.pairs || hasKeyField ? this.#valueOf(scanner.key) : null;
    const value = this.#valueOf(scanner.value);
    const f = this.#fs.idOf(this.#bytes, scanner.fStart, scanner.fEnd);
    if (key === undefined || value === undefined || f === NO_MATCH) return NO_MATCH;
    const index = sequence.advance(scanner.index, scanner.time, scanner.type);
    const time = sequence.lastTime ?? index;
    const process = this.#intake.nameClient(scanner.process, scanner.type);
    const type = OPERATION_TYPES[scanner.type]!;
    const name = this.#names.values[f] as string;
    const whole = scanner.pairs && !independent ? [key, value] : value;
    const hasKey = independent || hasKeyField;
    const node = (scanner.fields & FIELD.node) === 0 ? undefined : scalarOf(this.#bytes, scanner.node);
    // A field that is added later takes five times the memory of one in the literal.
    let operation: Operation;
    if (hasKey && node !== undefined) operation = { index, time, process, type, f: name, value: whole, key, node };
    else if (hasKey) operation = { index, time, process, type, f: name, value: whole, key };
    else if (node !== undefined) operation = { index, time, process, type, f: name, value: whole, node };
    else operation = { index, time, process, type, f: name, value: whole };
    if (operation.process !== scanner.process) operation['client'] = `client ${scanner.process}`;
    if ((scanner.fields & FIELD.error) !== 0) operation.error = scalarOf(this.#bytes, scanner.error);
    this.#take(operation, line);
    return next;
  }

  /** Undefined if the text cannot be parsed. */
  #valueOf(value: ScannedValue): unknown {
    if (value.kind !== 'collection') return scalarOf(this.#bytes, value);
    try {
      return (
        this.#scanner.integerPairAt(value.start) ?? this.#parse(this.#bytes.toString('latin1', value.start, value.end))
      );
    } catch {
      return undefined;
    }
  }
}

/** Returns a scanned value that is not a collection. */
function scalarOf(bytes: Buffer, { kind, integer, start, end }: ScannedValue): number | string | null {
  if (kind === 'null') return null;
  return kind === 'integer' ? integer : stringAt(bytes, start, end);
}

/** The latest strings by a hash of their bytes. The length is a power of two. */
const recentStrings: string[] = new Array<string>(4096).fill('');

/** Keys and nodes repeat, and one string for all copies is smaller, and quicker to look up, than a new one for each. */
function stringAt(bytes: Buffer, start: number, end: number): string {
  let slot = 0;
  for (let at = start; at < end; at++) slot = (31 * slot + bytes[at]!) & (recentStrings.length - 1);
  const recent = recentStrings[slot]!;
  let isSame = recent.length === end - start;
  for (let at = start; isSame && at < end; at++) isSame = recent.charCodeAt(at - start) === bytes[at];
  return isSame ? recent : (recentStrings[slot] = bytes.toString('latin1', start, end));
}

/** Maximum number of cached texts of collections. The cache is cleared when it is full. */
const COLLECTION_LIMIT = 65_536;

/** Finds the numbers of scanned values in a table of values. Parses a collection only if its text is new. */
class ScannedIds {
  readonly #table: ValueTable;
  readonly #parse: (text: string) => unknown;
  readonly #collections: Map<string, number> = new Map();
  #text = '';
  #known: number | undefined;
  #parsed: unknown;

  constructor(table: ValueTable, parse: (text: string) => unknown) {
    this.#table = table;
    this.#parse = parse;
  }

  /** Reads a value without changing the table. Returns false if its text can't be parsed. */
  take(bytes: Buffer, value: ScannedValue): boolean {
    this.#text = '';
    this.#known = undefined;
    if (value.kind === 'collection') return this.#takeCollection(bytes.toString('latin1', value.start, value.end));
    this.#parsed = scalarOf(bytes, value);
    return true;
  }

  /** The number of the last value that was read. */
  id(): number {
    if (this.#known !== undefined) return this.#known;
    const id = this.#table.idOf(this.#parsed);
    if (this.#text !== '') this.#remember(id);
    return id;
  }

  #takeCollection(text: string): boolean {
    this.#text = text;
    this.#known = this.#collections.get(text);
    if (this.#known !== undefined) return true;
    try {
      this.#parsed = this.#parse(text);
      return true;
    } catch {
      return false;
    }
  }

  #remember(id: number): void {
    if (this.#collections.size >= COLLECTION_LIMIT) this.#collections.clear();
    this.#collections.set(this.#text, id);
  }
}

interface KnownName {
  readonly bytes: Uint8Array;
  readonly id: number;
}

/** Maximum number of names that are compared as bytes. Others are looked up as strings. */
const NAME_LIMIT = 16;

/** Finds the numbers of a few frequent names by their bytes, without creating strings. */
class ScannedNames {
  readonly #table: ValueTable;
  readonly #notes: ClientNotes;
  readonly #known: KnownName[] = [];

  constructor(table: ValueTable, notes: ClientNotes) {
    this.#table = table;
    this.#notes = notes;
  }

  /** Returns NO_MATCH until the intake has seen an invocation with this name, because the line may be a note. */
  idOf(bytes: Buffer, start: number, end: number): number {
    const known = this.#known;
    for (let i = 0; i < known.length; i++) if (isAt(bytes, start, end, known[i]!.bytes)) return known[i]!.id;
    const name = bytes.toString('latin1', start, end);
    if (!this.#notes.isInvoked(name)) return NO_MATCH;
    const id = this.#table.idOf(name);
    if (this.#known.length < NAME_LIMIT) this.#known.push({ bytes: Uint8Array.from(bytes.subarray(start, end)), id });
    return id;
  }
}

function isAt(bytes: Uint8Array, start: number, end: number, name: Uint8Array): boolean {
  if (end - start !== name.length) return false;
  for (let offset = 0; offset < name.length; offset++) if (bytes[start + offset] !== name[offset]) return false;
  return true;
}
