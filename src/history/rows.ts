import type { ValueTable } from './canonical.ts';
import type { ColumnsBuilder } from './columns.ts';
import { locate } from './history-error.ts';
import type { Intake } from './intake.ts';
import { type LineScanner, NOT_THERE, type ScannedValue } from './line-scanner.ts';
import type { Operation } from './operation.generated.ts';
import { decodeLine, lineBlocks } from './source.ts';

const NEWLINE = 10;

/** A format with one operation on each line, most of which need no parser. */
export interface LineFormat {
  /** @param pairs see `LineScanner.pairs` */
  scanner(pairs: boolean): LineScanner;
  /** Parses an array; may throw any error. */
  parse(text: string): unknown;
  /** Offers each line to `usual`, and passes the operations of the lines that it refuses to `take`. */
  read(
    chunks: AsyncIterable<Buffer>,
    intake: Pick<Intake, 'accept'>,
    usual: UsualLines,
    take: (operation: Operation, line: number) => void,
  ): Promise<void>;
}

/** Handles lines of the usual form, without an object for each. */
export interface UsualLines {
  /** Takes the bytes of the next lines. */
  open(bytes: Buffer): void;
  /** Returns the start of the next line; NOT_THERE, without any change, for a line that the parser must read. */
  readUsual(start: number): number;
}

/** Offers each line to `usual`, and passes the text of those that it refuses to `parse`. */
export async function readLines(
  chunks: AsyncIterable<Buffer>,
  usual: UsualLines,
  parse: (text: string, line: number, ended: boolean) => void,
): Promise<void> {
  let line = 0;
  const readBlock = (bytes: Buffer, ended: boolean): void => {
    usual.open(bytes);
    for (let start = 0, next = 0; start < bytes.length; start = next) {
      line++;
      next = usual.readUsual(start);
      if (next !== NOT_THERE) continue;
      next = bytes.indexOf(NEWLINE, start) + 1 || bytes.length;
      parse(decodeLine(bytes, start, next, line), line, ended);
    }
  };
  for await (const { bytes, ended } of lineBlocks(chunks)) {
    try {
      readBlock(bytes, ended);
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

  /** @param wanted indices of operations that are not skipped */
  constructor(intake: Intake, scanner: LineScanner, wanted: ReadonlySet<number>) {
    this.#intake = intake;
    this.#scanner = scanner;
    this.#wanted = wanted;
  }

  open(bytes: Buffer): void {
    this.#scanner.open(bytes);
  }

  readUsual(start: number): number {
    const scanner = this.#scanner;
    const next = scanner.scan(start);
    if (next === NOT_THERE) return NOT_THERE;
    const { sequence } = this.#intake;
    if (this.#wanted.has(scanner.index < 0 ? sequence.nextIndex : scanner.index)) return NOT_THERE;
    sequence.take(scanner.index, scanner.time);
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
  #bytes: Buffer = Buffer.alloc(0);

  constructor(intake: Intake, builder: ColumnsBuilder, { scanner, parse }: LineFormat) {
    this.#intake = intake;
    this.#builder = builder;
    this.#scanner = scanner(intake.independent);
    this.#values = new ScannedIds(builder.values, parse);
    this.#keys = new ScannedIds(builder.keys, parse);
    this.#fs = new ScannedNames(builder.fs);
  }

  open(bytes: Buffer): void {
    this.#bytes = bytes;
    this.#scanner.open(bytes);
  }

  readUsual(start: number): number {
    const scanner = this.#scanner;
    const next = scanner.scan(start);
    if (next === NOT_THERE) return NOT_THERE;
    const { kind, integer } = scanner.value;
    const isPlain = kind === 'null' || kind === 'integer';
    if (!isPlain && !this.#values.take(this.#bytes, scanner.value)) return NOT_THERE;
    if (scanner.pairs && !this.#keys.take(this.#bytes, scanner.key)) return NOT_THERE;
    const index = this.#intake.sequence.take(scanner.index, scanner.time);
    const builder = this.#builder;
    const process = builder.processes.idOf(this.#intake.nameClient(scanner.process, scanner.type));
    const f = this.#fs.idOf(this.#bytes, scanner.fStart, scanner.fEnd);
    const key = scanner.pairs ? this.#keys.id() : -1;
    const value = kind === 'null' ? 0 : isPlain ? builder.values.idOf(integer) : this.#values.id();
    builder.pushRow(index, process, scanner.type, f, value, key);
    return next;
  }
}

/** Maximum number of cached array texts. The cache is cleared when it is full. */
const ARRAY_LIMIT = 65_536;

/** Finds the numbers of scanned values in a table of values. Parses an array only if its text is new. */
class ScannedIds {
  readonly #table: ValueTable;
  readonly #parse: (text: string) => unknown;
  readonly #arrays: Map<string, number> = new Map();
  #text = '';
  #known: number | undefined;
  #parsed: unknown;

  constructor(table: ValueTable, parse: (text: string) => unknown) {
    this.#table = table;
    this.#parse = parse;
  }

  /** Reads a value without changing the table. Returns false if its text can't be parsed. */
  take(bytes: Buffer, { kind, integer, start, end }: ScannedValue): boolean {
    this.#text = '';
    this.#known = undefined;
    if (kind === 'null') this.#parsed = null;
    else if (kind === 'integer') this.#parsed = integer;
    else if (kind === 'string') this.#parsed = bytes.toString('latin1', start, end);
    else return this.#takeArray(bytes.toString('latin1', start, end));
    return true;
  }

  /** The number of the last value that was read. */
  id(): number {
    if (this.#known !== undefined) return this.#known;
    const id = this.#table.idOf(this.#parsed);
    if (this.#text !== '') this.#remember(id);
    return id;
  }

  #takeArray(text: string): boolean {
    this.#text = text;
    this.#known = this.#arrays.get(text);
    if (this.#known !== undefined) return true;
    try {
      this.#parsed = this.#parse(text);
      return true;
    } catch {
      return false;
    }
  }

  #remember(id: number): void {
    if (this.#arrays.size >= ARRAY_LIMIT) this.#arrays.clear();
    this.#arrays.set(this.#text, id);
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
  readonly #known: KnownName[] = [];

  constructor(table: ValueTable) {
    this.#table = table;
  }

  idOf(bytes: Buffer, start: number, end: number): number {
    const known = this.#known;
    for (let i = 0; i < known.length; i++) if (isAt(bytes, start, end, known[i]!.bytes)) return known[i]!.id;
    const id = this.#table.idOf(bytes.toString('latin1', start, end));
    if (this.#known.length < NAME_LIMIT) this.#known.push({ bytes: Uint8Array.from(bytes.subarray(start, end)), id });
    return id;
  }
}

function isAt(bytes: Uint8Array, start: number, end: number, name: Uint8Array): boolean {
  if (end - start !== name.length) return false;
  for (let offset = 0; offset < name.length; offset++) if (bytes[start + offset] !== name[offset]) return false;
  return true;
}
