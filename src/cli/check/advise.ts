// Shows how a table or a log was understood, and finds a command that reads it.
import type { CheckJob } from '../../actions/check/check.ts';
import { checkGuarantees } from '../../checkers/core/claims/check-claim.ts';
import { isPlainObject } from '../../history/canonical.ts';
import { fieldNamesOf } from '../../history/foreign-records.ts';
import { History } from '../../history/history.ts';
import { type Fix, HistoryError, show } from '../../history/history-error.ts';
import { firstRecords, FREE_FORMATS, inputOf, type OpenedSource, visitOperations } from '../../history/input.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { flagOf } from '../../history/text/plain-text.ts';
import type { Fields } from '../../history/text/values.ts';
import type { FixableGuess } from '../../history/unread-fields.ts';
import { detectFormat } from '../../history/format.ts';
import { UsageError } from '../../support/errors.ts';
import { quoted, shellWord } from '../../support/shell-words.ts';
import type { CheckOptions } from './check-options.ts';
import { suggestNames } from './suggest-names.ts';

const ROWS_SHOWN = 3;

/** Enough to meet every operation of most files. */
const SAMPLE_RECORDS = 2_000;

/** A fix may uncover the next problem: first the encoding, then the names, the dates, and the guesses. */
const MAX_ATTEMPTS = 10;

/** A file that can be read again, with other flags. */
export interface Rereadable {
  readonly open: (encoding: string | undefined) => Promise<OpenedSource>;
  readonly prepare: (options: CheckOptions) => Promise<CheckJob>;
}

/** What came of one set of flags. */
interface Attempt {
  /** Whether the check reached a verdict that rests on no guess of the reader. */
  readonly works: boolean;
  readonly fix: Fix | undefined;
  /** Why the file was refused. */
  readonly problem?: string;
  /** The first rows, as operations. */
  readonly rows: readonly string[];
}

/**
 * The lines to print after a refusal or a doubt. A command is only suggested after it has been tried.
 *
 * @param refusal undefined for a doubt
 */
export async function adviseOnFile(
  file: Rereadable,
  given: CheckOptions,
  refusal: HistoryError | undefined,
): Promise<readonly string[]> {
  const job = await file.prepare(given);
  const { isTable, records } = await sampleOf(file, job);
  // A broken history in another format may be huge, so don't read it again in vain.
  const isHopeless = refusal !== undefined && refusal.fix === undefined && !isTable;
  if (isHopeless && sameFlags(given, withFix(given, namesFor(records, job)))) return [];

  const conditions: string[] = [];
  let options = given;
  let attempt = await attemptWith(file, options);
  const asGiven = attempt.rows;
  for (let count = 1; count < MAX_ATTEMPTS && attempt.fix !== undefined; count++) {
    const next = withFix(options, attempt.fix);
    if (sameFlags(next, options)) break;
    if (attempt.fix.condition !== undefined) conditions.push(attempt.fix.condition);
    options = next;
    attempt = await attemptWith(file, options);
  }

  const isSolved = attempt.works && options !== given;
  const lines: string[] = [];
  if (asGiven.length > 0) lines.push('the first rows were read as:', ...indented(asGiven));
  else if (isSolved) lines.push('with the flags below, the first rows are read as:', ...indented(attempt.rows));
  else if (records.length > 0)
    lines.push('the first rows are:', ...indented(records.slice(0, ROWS_SHOWN).map(fieldsText)));
  const when = conditions.length === 0 ? '' : `if ${conditions.join(', and ')}, `;
  if (isSolved) lines.push(`${when}try: ${checkCommand(job.file, options)}`);
  else if (options !== given && attempt.problem !== undefined)
    lines.push(`${checkCommand(job.file, options)} gets further, but stops at: ${attempt.problem}`);
  return indented(lines);
}

async function attemptWith(file: Rereadable, options: CheckOptions): Promise<Attempt> {
  const operations: Operation[] = [];
  const lines: number[] = [];
  const job = await file.prepare(options);
  try {
    const input = await inputOf(await file.open(job.read.encoding), job.read);
    const { hasRealTime } = await visitOperations({ ...input, lines: undefined }, job.read, (operation, line) => {
      operations.push(operation);
      lines.push(line);
    });
    const guesses = job.assumed().filter(({ kind }) => kind === 'guessed');
    if (guesses.length === 0)
      checkGuarantees(new History(operations, { approximateTime: true, hasRealTime }), job.claim);
    // Deciding one guess may settle the others.
    const [fix] = guesses.flatMap((guess: FixableGuess) => guess.fix ?? []);
    return { works: guesses.length === 0, fix, rows: firstRows(operations, lines) };
  } catch (error) {
    if (!(error instanceof HistoryError || error instanceof UsageError)) throw error;
    const fix = (error instanceof HistoryError && error.fix) || namesFor((await sampleOf(file, job)).records, job);
    return { works: false, fix, problem: error.message, rows: firstRows(operations, lines) };
  }
}

/** The first records, with the file's own names. There are none unless it is a table or JSON. */
async function sampleOf(
  file: Rereadable,
  { read }: CheckJob,
): Promise<{ readonly isTable: boolean; readonly records: readonly Fields[] }> {
  try {
    const { head, close } = await file.open(read.encoding);
    await close();
    const format = read.format ?? detectFormat(head);
    const records = FREE_FORMATS.includes(format) ? await firstRecords(format, head, read, SAMPLE_RECORDS) : [];
    return { isTable: format === 'csv', records: records.filter(isPlainObject) };
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    return { isTable: false, records: [] };
  }
}

function namesFor(records: readonly Fields[], { read, spec, claim }: CheckJob): Fix {
  // The names of Porcupine's records are known already.
  if (read.renumber === false || fieldNamesOf(records[0] ?? {}, {}) !== undefined) return { flags: {} };
  return suggestNames(records, read.names ?? {}, spec?.operations ?? Object.keys(claim.operations ?? {}));
}

function withFix(
  options: CheckOptions,
  { flags: { map = [], rename = [], ignoreField = [], ...others } }: Fix,
): CheckOptions {
  const fixed = { ...options, ...others };
  for (const [name, added] of [
    ['map', map],
    ['rename', rename],
    ['ignoreField', ignoreField],
  ] as const)
    if (added.length > 0)
      fixed[name] = [[...new Set([...(options[name] ?? []).flatMap((one) => one.split(',')), ...added])].join()];
  return fixed;
}

function sameFlags(a: CheckOptions, b: CheckOptions): boolean {
  return checkCommand('', a) === checkCommand('', b);
}

/** Describes the operations that begin on the first lines, whatever their order in time. */
function firstRows(operations: readonly Operation[], lines: readonly number[]): readonly string[] {
  const invocations = [...operations.keys()].filter((i) => operations[i]!.type === 'invoke');
  const first = invocations.sort((a, b) => lines[a]! - lines[b]!).slice(0, ROWS_SHOWN);
  return first.map((position) => {
    const { process, client = `client ${process}`, f, key, value } = operations[position]!;
    const end = operations.find((other, i) => i > position && other.process === process);
    const call = `${f}(${value === null ? '' : show(value)})${key === undefined ? '' : ` on key ${show(key)}`}`;
    const outcome = end?.type === 'ok' ? `ok, ${show(end.value)}` : (end?.type ?? 'no completion');
    return `line ${lines[position]}: ${String(client)}: ${call} → ${outcome}`;
  });
}

function fieldsText(record: Fields): string {
  return Object.entries(record)
    .map(([name, content]) => `${name}: ${show(content ?? null)}`)
    .join(', ');
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}

/** The command line that checks a file with these flags. */
export function checkCommand(file: string, options: CheckOptions): string {
  const flags = Object.entries(options).flatMap(([name, given]) => {
    const flag = flagOf(name);
    if (typeof given === 'boolean') return given ? flag : flag.replace('--', '--no-');
    // A value that begins with a dash would be taken for a flag.
    return [given].flat().map((one) => `${flag}${one.startsWith('-') ? '=' : ' '}${quoted(one)}`);
  });
  return ['npx capcheck check', shellWord(file), ...flags].join(' ');
}
