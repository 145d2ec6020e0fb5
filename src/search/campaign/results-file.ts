import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { requestOf } from '../../definition/plan.ts';
import { causeOfFailure, WriteError, writeAtomically } from '../../support/write-atomically.ts';
import { requestOfOutcome, type RunOutcome } from '../executors/run-batch.ts';
import { MAX_SEEDS } from '../plans/setting.ts';
import { RunNumbers } from './campaign.ts';
import { formatOutcome, isHead, outcomeOfLine, parseResultsLine, type ResultsHead } from './results-line.ts';
import { lockResults, ResultsFileError } from './results-lock.ts';

/** Thrown when the same run has two different results, even though runs are deterministic. */
class ConflictingResultsError extends Error {
  override readonly name = 'ConflictingResultsError';
}

/** The position of a result in the file, in bytes. */
interface ByteRange {
  readonly offset: number;
  readonly bytes: number;
}

/**
 * A file with a campaign's results, one per line. Each result is appended as soon as it arrives, so a crash leaves at
 * most one incomplete line at the end, which the next writer removes. If a run has several results, the first is used.
 */
export class ResultsFile {
  readonly path: string;
  readonly head: ResultsHead;
  readonly numbers: RunNumbers;
  /** Whether the last line was torn when the file was opened. */
  readonly wasTorn: boolean;
  readonly #file: number;
  readonly #places = new Map<number, ByteRange>();
  /** Undefined for a file opened for reading. */
  readonly #unlock: (() => void) | undefined;
  /** Size up to the end of the last complete line. */
  #bytes: number;

  private constructor(path: string, file: number, unlock: (() => void) | undefined) {
    this.path = path;
    this.#file = file;
    this.#unlock = unlock;
    const lines = readLines(file);
    const opening = lines.next().value;
    if (opening === undefined) throw new ResultsFileError(path, 'not a results file: it has no complete line.');
    this.head = parseHead(path, opening.text);
    this.numbers = new RunNumbers(this.head);
    this.#bytes = opening.bytes + 1;
    let i = 1;
    for (const line of lines) this.#index(line, ++i);
    this.wasTorn = this.#bytes < fstatSync(file).size;
    if (this.wasTorn && unlock !== undefined) ftruncateSync(file, this.#bytes);
  }

  /** Validates line `i` of the file, and notes where its result is. */
  #index({ text, offset, bytes }: FileLine, i: number): void {
    const invalid = (problem: string): Error => new ResultsFileError(this.path, `line ${i}: ${problem}.`);
    const line = parseResultsLine(text);
    if ('problem' in line) throw invalid(`${line.problem}. Remove the line to repeat its run`);
    if (line.kind === 'campaign') throw invalid('unexpected second campaign header');
    const number = this.numbers.numberOf(requestOf(line.kind === 'result' ? line : line.request));
    if (number === undefined) throw invalid('this run is not part of the campaign');
    if (!this.has(number)) this.#places.set(number, { offset, bytes });
    else if (this.textOf(number) !== text)
      throw new ConflictingResultsError(`${this.path}: line ${i} conflicts with an earlier result of the same run.`);
    this.#bytes = offset + bytes + 1;
  }

  /**
   * Creates a file.
   *
   * @throws ResultsFileError when the file exists, or another process is creating it
   */
  static create(path: string, head: ResultsHead): ResultsFile {
    return withLock(path, (unlock) => {
      if (existsSync(path)) throw new ResultsFileError(path, 'results already exist.');
      writeAtomically(path, `${JSON.stringify(head)}\n`);
      return ResultsFile.#load(path, unlock);
    });
  }

  /**
   * Opens a file for reading and appending.
   *
   * @throws ResultsFileError for a file without valid results, or one that another process has locked;
   * ConflictingResultsError when a run has two different results
   */
  static open(path: string): ResultsFile {
    if (!existsSync(path)) throw new ResultsFileError(path, 'file not found.');
    return withLock(path, (unlock) => ResultsFile.#load(path, unlock));
  }

  /**
   * Opens a file for reading, even while another process appends to it.
   *
   * @throws as `open`, except for a lock
   */
  static read(path: string): ResultsFile {
    if (!existsSync(path)) throw new ResultsFileError(path, 'file not found.');
    return ResultsFile.#load(path, undefined);
  }

  static #load(path: string, unlock: (() => void) | undefined): ResultsFile {
    const file = openSync(path, unlock === undefined ? 'r' : 'r+');
    try {
      return new ResultsFile(path, file, unlock);
    } catch (error) {
      closeSync(file);
      throw error;
    }
  }

  /** Number of runs with a result. */
  get count(): number {
    return this.#places.size;
  }

  has(number: number): boolean {
    return this.#places.has(number);
  }

  /**
   * Appends a result. Returns false if the run has one already.
   *
   * @throws RangeError for a run of another campaign; ResultsFileError when the write fails, for example on a full
   * disk. Earlier results stay intact.
   */
  append(outcome: RunOutcome): boolean {
    const number = this.numbers.numberOf(requestOfOutcome(outcome));
    if (number === undefined) throw new RangeError('this run is not part of the campaign');
    if (this.#places.has(number)) return false;
    const line = Buffer.from(`${formatOutcome(outcome)}\n`);
    this.#write(line);
    this.#places.set(number, { offset: this.#bytes, bytes: line.length - 1 });
    this.#bytes += line.length;
    return true;
  }

  /** Writes in a loop, since a nearly full disk accepts a part of the line before it reports an error. */
  #write(line: Buffer): void {
    try {
      for (let done = 0; done < line.length;)
        done += writeSync(this.#file, line, done, line.length - done, this.#bytes + done);
    } catch (error) {
      throw new ResultsFileError(
        this.path,
        `cannot write a result: ${causeOfFailure(error) ?? String(error)}. Earlier results are kept; free some space and continue with --resume.`,
      );
    }
  }

  /** The parsed results, in the order of runs. */
  *outcomes(): Generator<RunOutcome> {
    for (const number of [...this.written()].sort((a, b) => a - b)) {
      const line = parseResultsLine(this.textOf(number));
      if ('problem' in line || line.kind === 'campaign')
        throw new ResultsFileError(this.path, 'the file was modified by another process.');
      yield outcomeOfLine(line);
    }
  }

  /** The text of a result, which must exist. */
  textOf(number: number): string {
    const { offset = 0, bytes = 0 } = this.#places.get(number) ?? {};
    const text = Buffer.alloc(bytes);
    readSync(this.#file, text, 0, bytes, offset);
    return text.toString('utf8');
  }

  /** Numbers of the runs with a result. */
  written(): Iterable<number> {
    return this.#places.keys();
  }

  close(): void {
    if (this.#unlock !== undefined) fsyncSync(this.#file);
    closeSync(this.#file);
    this.#unlock?.();
  }
}

/** Locks a file and opens it. Releases the lock if opening fails. */
function withLock(path: string, open: (unlock: () => void) => ResultsFile): ResultsFile {
  const unlock = lockResults(path);
  try {
    return open(unlock);
  } catch (error) {
    unlock();
    throw error;
  }
}

function parseHead(path: string, text: string): ResultsHead {
  const head = parseResultsLine(text);
  if (!isHead(head)) throw new ResultsFileError(path, 'not a results file: the first line is not a campaign header.');
  const { first, last } = head.seeds;
  if (last - first >= MAX_SEEDS)
    throw new ResultsFileError(path, `line 1: seeds ${first} to ${last} exceed the limit of ${MAX_SEEDS}.`);
  return head;
}

/**
 * Merges several results files from the same campaign, sorted by run. The output is the same no matter how the runs
 * were split between the files. A run that appears in several files must have the same result in each.
 * @throws ResultsFileError if the files are from different campaigns or code versions, or ConflictingResultsError if a
 *   run has different results
 */
export function mergeResults(parts: readonly [ResultsFile, ...ResultsFile[]], path: string): void {
  const [{ head }] = parts;
  for (const part of parts) rejectOtherCampaign(parts[0], part);
  const numbers = new Set(parts.flatMap((part) => [...part.written()]));
  const partial = `${path}.${process.pid}.partial`;
  try {
    const file = openSync(partial, 'w');
    // Use `writeFileSync`, because on a nearly full disk `writeSync` may write only part of a line without reporting an
    // error.
    writeFileSync(file, `${JSON.stringify({ ...head, shard: null })}\n`);
    for (const number of [...numbers].sort((a, b) => a - b)) writeFileSync(file, `${agreedText(parts, number)}\n`);
    closeSync(file);
    renameSync(partial, path);
  } catch (error) {
    rmSync(partial, { force: true });
    throw WriteError.of(path, error);
  }
}

/** The result of a run, which must be equal in all files that have one. */
function agreedText(parts: readonly ResultsFile[], number: number): string {
  const having = parts.filter((part) => part.has(number));
  const [text = '', ...others] = having.map((part) => part.textOf(number));
  const other = others.findIndex((candidate) => candidate !== text);
  if (other === -1) return text;
  throw new ConflictingResultsError(
    `${having[0]?.path} and ${having[other + 1]?.path} have different results for the same run: ${text.slice(0, 200)}…`,
  );
}

function rejectOtherCampaign(first: ResultsFile, part: ResultsFile): void {
  if (part.head.codeVersion !== first.head.codeVersion)
    throw new ResultsFileError(
      part.path,
      `its results are from code version ${part.head.codeVersion}, but the results in ${first.path} are from ${first.head.codeVersion}; they cannot be merged.`,
    );
  if (campaignText(part) !== campaignText(first))
    throw new ResultsFileError(part.path, `it belongs to a different campaign than ${first.path}.`);
}

function campaignText({ head: { settings, seeds, canary } }: ResultsFile): string {
  return JSON.stringify([settings, seeds, canary]);
}

/** One line of a file, without its line feed. */
interface FileLine extends ByteRange {
  readonly text: string;
}

const CHUNK_BYTES = 1 << 20;
const LINE_FEED = 10;
/** Drops a byte order mark. */
const UTF8 = new TextDecoder();

/** The complete lines of an open file. Keeps only one line and one chunk in memory. */
function* readLines(file: number): Generator<FileLine, undefined> {
  const chunk = Buffer.alloc(CHUNK_BYTES);
  let rest = Buffer.alloc(0);
  let offset = 0;
  for (let position = 0; ;) {
    const read = readSync(file, chunk, 0, CHUNK_BYTES, position);
    if (read === 0) return undefined;
    position += read;
    const bytes = Buffer.concat([rest, chunk.subarray(0, read)]);
    let begin = 0;
    for (let end = bytes.indexOf(LINE_FEED); end !== -1; end = bytes.indexOf(LINE_FEED, begin)) {
      yield { text: UTF8.decode(bytes.subarray(begin, end)), offset, bytes: end - begin };
      offset += end + 1 - begin;
      begin = end + 1;
    }
    rest = bytes.subarray(begin);
  }
}
