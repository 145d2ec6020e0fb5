// Shows how a table or a log was understood, and finds a command that reads it.
import { type CheckJob, resultOfCheck, underGuesses } from '../../actions/check/check.ts';
import { checkGuarantees } from '../../checkers/core/claims/check-claim.ts';
import { isPlainObject } from '../../history/canonical.ts';
import { fieldNamesOf } from '../../history/mapping/foreign-records.ts';
import { History } from '../../history/history.ts';
import { type Fix, HistoryError, show } from '../../history/history-error.ts';
import { firstRecords, FREE_FORMATS, inputOf, type OpenedSource, visitOperations } from '../../history/input.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { flagOf } from '../../history/text/plain-text.ts';
import type { Fields } from '../../history/text/values.ts';
import type { FixableGuess } from '../../history/proposals/unread-fields.ts';
import { detectFormat } from '../../history/formats/format.ts';
import { UsageError } from '../../support/errors.ts';
import { quotedFlag, shellWord } from '../../support/shell-words.ts';
import type { CheckOptions } from './check-options.ts';
import { suggestNames } from '../../history/proposals/suggest-names.ts';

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

/** A fix that may also choose another check. */
interface Advice extends Fix {
  readonly check?: Pick<CheckOptions, 'workload' | 'spec'>;
  readonly flags: Fix['flags'] & Pick<CheckOptions, 'lastReadsFinal'>;
}

/** An export has no marks on its final reads. */
const LAST_READS_FINAL: Advice = {
  flags: { lastReadsFinal: true },
  condition: 'the store had had time to catch up before the last reads',
};

/** What came of one set of flags. */
interface Attempt {
  /** Set if the check reached a verdict that rests on no guess of the reader. */
  readonly verdict?: string;
  readonly fix: Advice | undefined;
  /** Why the file was refused or doubted. */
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
  if (isHopeless && sameFlags(given, withFix(given, namesFor(records, job, given)))) return [];

  const conditions: string[] = [];
  const alternatives: Fix[] = [];
  let options = given;
  let attempt = await attemptWith(file, options);
  const asGiven = attempt.rows;
  for (let count = 1; count < MAX_ATTEMPTS && attempt.fix !== undefined; count++) {
    const next = withFix(options, attempt.fix);
    if (sameFlags(next, options)) break;
    if (attempt.fix.condition !== undefined) conditions.push(attempt.fix.condition);
    alternatives.push(...(attempt.fix.alternatives ?? []));
    options = next;
    attempt = await attemptWith(file, options);
  }

  const isSolved = attempt.verdict !== undefined && options !== given;
  const lines: string[] = [];
  if (asGiven.length > 0) lines.push('the first rows were read as:', ...indented(asGiven));
  else if (isSolved) lines.push('with the flags below, the first rows are read as:', ...indented(attempt.rows));
  else if (records.length > 0)
    lines.push('the first rows are:', ...indented(records.slice(0, ROWS_SHOWN).map(fieldsText)));
  const when = conditions.length === 0 ? '' : `if ${conditions.join(', and ')}, `;
  if (isSolved) {
    const rivals = await rivalsOf(file, options, attempt, alternatives);
    if (rivals.length > 0)
      lines.push('the file can be read in several ways, and the verdict depends on which is meant:');
    lines.push(`${when}try: ${checkCommand(job.file, options)}`);
    for (const rival of rivals)
      lines.push(`if instead ${rival.condition}, try: ${checkCommand(job.file, withFix(options, rival))}`);
  } else if (options !== given && attempt.problem !== undefined)
    lines.push(`${when}${checkCommand(job.file, options)} gets further, but stops at: ${attempt.problem}`);
  return indented(lines);
}

/** The other readings that work too, but give another verdict. */
async function rivalsOf(
  file: Rereadable,
  options: CheckOptions,
  { verdict }: Attempt,
  alternatives: readonly Fix[],
): Promise<readonly Fix[]> {
  const rivals: Fix[] = [];
  for (const alternative of alternatives) {
    const other = await attemptWith(file, withFix(options, alternative));
    if (other.verdict !== undefined && other.verdict !== verdict) rivals.push(alternative);
  }
  return rivals;
}

async function attemptWith(file: Rereadable, options: CheckOptions): Promise<Attempt> {
  const operations: Operation[] = [];
  const lines: number[] = [];
  const job = await file.prepare(options);
  const inferred = async (): Promise<Advice | undefined> => {
    const fix = namesFor((await sampleOf(file, job)).records, job, options);
    return sameFlags(options, withFix(options, fix)) ? undefined : fix;
  };
  try {
    const input = await inputOf(await file.open(job.read.encoding), job.read);
    const { hasRealTime } = await visitOperations({ ...input, lines: undefined }, job.read, (operation, line) => {
      operations.push(operation);
      lines.push(line);
    });
    const rows = firstRows(operations, lines);
    const assumed: readonly FixableGuess[] = job.assumed();
    const guesses = assumed.filter((one) => one.kind === 'guessed');
    const history = new History(operations, { approximateTime: true, hasRealTime });
    const canDecide = guesses.every(({ otherwise }) => otherwise !== undefined);
    const findings = canDecide ? checkGuarantees(history, job.claim) : [];
    const verdict = canDecide ? resultOfCheck(job, underGuesses(job, history, findings)).verdict : 'unknown';
    if (verdict !== 'unknown') return { verdict, fix: undefined, rows };
    // The cells of all columns show more than one guess does. Deciding one guess may settle the others.
    const needsFinalReads = findings.some(
      (one) => one.verdict.verdict === 'unknown' && one.verdict.reason.includes(flagOf('lastReadsFinal')),
    );
    const ofGuess = guesses.find((guess) => guess.fix !== undefined)?.fix;
    const fix = (await inferred()) ?? (needsFinalReads ? LAST_READS_FINAL : ofGuess);
    const [guess] = guesses;
    if (guess === undefined) return { verdict, fix, rows };
    return { fix, problem: `it is only a guess that ${guess.text}. ${guess.advice}`, rows };
  } catch (error) {
    if (!(error instanceof HistoryError || error instanceof UsageError)) throw error;
    const fix = (error instanceof HistoryError && error.fix) || (await inferred());
    return { fix, problem: error.message, rows: firstRows(operations, lines) };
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

function namesFor(records: readonly Fields[], { read, spec, claim }: CheckJob, { workload }: CheckOptions): Advice {
  // The names of Porcupine's records are known already.
  if (read.renumber === false || records.length === 0 || fieldNamesOf(records[0]!, {}) !== undefined)
    return { flags: {} };
  const { hasKeys, hasCas, ...fix } = suggestNames(
    records,
    read,
    spec?.operations ?? Object.keys(claim.operations ?? {}),
  );
  if (hasKeys || workload !== 'lin-kv') return fix;
  return { ...fix, check: hasCas ? { spec: 'cas-register' } : { workload: 'register' } };
}

function withFix(
  options: CheckOptions,
  { flags: { map = [], rename = [], ignoreField = [], ...others }, check }: Advice,
): CheckOptions {
  const { workload: _, ...withoutCheck } = options;
  const fixed = { ...(check ? { ...check, ...withoutCheck } : options), ...others };
  const nameIn = (pair: string): string => pair.split('=')[0]!;
  for (const [name, added, replaced] of [
    ['map', map, [...map, ...ignoreField]],
    ['rename', rename, rename],
    ['ignoreField', ignoreField, ignoreField],
  ] as const) {
    if (replaced.length === 0 || (added.length === 0 && options[name] === undefined)) continue;
    const given = (options[name] ?? []).flatMap((one) => one.split(','));
    const kept = given.filter((one) => added.includes(one) || !replaced.map(nameIn).includes(nameIn(one)));
    const all = [...new Set([...kept, ...added])];
    if (all.length > 0) fixed[name] = [all.join()];
    else delete fixed[name];
  }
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
    return [given].flat().map((one) => quotedFlag(flag, one));
  });
  return ['npx capcheck check', shellWord(file), ...flags].join(' ');
}
