// Shows how a table or a log was understood, and the commands that read it. Each of them has been run.
import { HistoryError } from '../../history/history-error.ts';
import { unitInName, wordsOfName } from '../../history/mapping/durations.ts';
import { clientsTakeTurns } from '../../history/proposals/times.ts';
import { countOf, flagOf } from '../../history/text/plain-text.ts';
import { type Fields, plainValue } from '../../history/text/values.ts';
import { UsageError } from '../../support/errors.ts';
import {
  checkCommand,
  type CheckOptions,
  type MissingBoundError,
  parseReadOptions,
  typedFlags,
} from './check-options.ts';
import { fieldsText, type FileReadings, type FullReading, ROWS_SHOWN, verdictsIn } from './readings.ts';

const MAX_COMMANDS = 6;

/** What a check may ask the user to declare, since an export has no marks for it. */
const DECLARATIONS = [
  ['lastReadsFinal', 'the store had had time to catch up before the last reads'],
  ['oneChargePerOrder', 'no order is paid in equal instalments'],
] as const;

/** Adds the advice to the error with which a file was refused. */
export async function withFileAdvice(readings: FileReadings, given: CheckOptions, error: HistoryError): Promise<Error> {
  const { file } = error.place;
  // A broken history in another format may be huge, so don't read it again in vain.
  if (error.fix === undefined && (await readings.propose(given)).length === 0) return error;
  const advice = await adviseOnFile(file!, readings, given, true);
  const [likeliest] = await readings.complete(given);
  const isAboutNames = likeliest!.findings !== undefined || error.place.field === 'type' || error.place.field === 'f';
  const needsFlags = (likeliest!.options.map ?? likeliest!.options.rows) !== undefined;
  const isUnmapped = error.fix === undefined && (given.map ?? given.rows) === undefined && needsFlags && isAboutNames;
  if (!isUnmapped) return new HistoryError([error.problem, ...advice].join('\n'), error.place);
  // What the reader stumbled over first means nothing to someone who has never seen our own format.
  const names = new Set((await readings.sample(given)).flatMap(Object.keys));
  const problem = `needs flags that say what its fields mean. It has ${[...names].join(', ')}`;
  return new HistoryError([problem, ...advice].join('\n'), { file: file! });
}

/** The readings are tried with this bound, if the file states none. */
const SOME_BOUND = '10s';

/** Adds the commands that read a file, with the bound that a column states or a blank for it. */
export async function withBoundAdvice(
  file: string,
  readings: FileReadings,
  given: CheckOptions,
  { flag, message }: MissingBoundError,
): Promise<Error> {
  const records = await readings.sample({ ...given, [flag]: SOME_BOUND });
  const stated = flag === 'ttl' ? leaseIn(records) : undefined;
  const options = { ...given, [flag]: stated?.bound ?? SOME_BOUND };
  const advice = records.length === 0 ? [] : await adviseOnFile(file, readings, options, true);
  if (advice.length === 0) return new UsageError(message);
  if (stated !== undefined)
    return new UsageError([`${message} The field ${stated.name} suggests ${stated.bound}.`, ...advice].join('\n'));
  const blanked = advice.map((line) => line.replace(`${flagOf(flag)} ${SOME_BOUND}`, `${flagOf(flag)} DURATION`));
  return new UsageError([`${message} Put it in place of DURATION below.`, ...blanked].join('\n'));
}

/** The one duration in a field such as `ttl_seconds`. */
function leaseIn(records: readonly Fields[]): { readonly name: string; readonly bound: string } | undefined {
  for (const name of new Set(records.flatMap(Object.keys))) {
    if (!wordsOfName(name).some((word) => word === 'ttl' || word === 'lease')) continue;
    const [cell, ...others] = new Set(records.flatMap((record) => record[name] ?? []));
    const bound = `${plainValue(cell)}${typeof cell === 'number' ? (unitInName(name) ?? '') : ''}`;
    if (others.length === 0 && /^\d+m?s$/.test(bound)) return { name, bound };
  }
  return undefined;
}

/** The readings to suggest: all that were tried, those that work, and those of them that get a command. */
export async function suggestReadings(
  readings: FileReadings,
  given: CheckOptions,
  isRefused: boolean,
): Promise<Readonly<Record<'all' | 'working' | 'shown', readonly FullReading[]>>> {
  const all: FullReading[] = [];
  for (const reading of await readings.complete(given)) all.push(await withDeclaration(readings, reading));
  const records = await readings.sample(given);
  const readable = all.filter(({ findings, options }) => findings !== undefined && (isRefused || options !== given));
  // A reading in which a client makes several calls at once is implausible, unless it does so in the likeliest too.
  const orderly = readable.filter(({ options }) => clientsTakeTurns(records, parseReadOptions(options)));
  const working = orderly[0] === readable[0] ? orderly : readable;
  // Every verdict gets a command, however many readings there are.
  const firsts = [...Map.groupBy(working, verdictsIn).values()].map(([first]) => first!);
  const chosen = [...new Set([...firsts, ...working])].slice(0, MAX_COMMANDS);
  return { all, working, shown: working.filter((one) => chosen.includes(one)) };
}

/** The lines to print after a refusal or a doubt. */
export async function adviseOnFile(
  file: string,
  readings: FileReadings,
  given: CheckOptions,
  isRefused = false,
): Promise<readonly string[]> {
  const asGiven = await readings.attempt(given);
  const { all, working, shown } = await suggestReadings(readings, given, isRefused);
  const records = await readings.sample(given);

  const lines: string[] = [];
  if (asGiven.rows.length > 0 && (!isRefused || working.length === 0))
    lines.push('the first rows were read as:', ...indented(asGiven.rows));
  else if (working.length > 0)
    lines.push('with the flags below, the first rows are read as:', ...indented(working[0]!.rows));
  else if (records.length > 0)
    lines.push('the first rows are:', ...indented(records.slice(0, ROWS_SHOWN).map(fieldsText)));

  if (working.length > 1) lines.push('the file can be read in several ways, and only you know which is meant:');
  for (const reading of shown) lines.push(`${when(reading)}try: ${checkCommand(file, reading.options)}`);
  if (working.length > shown.length)
    lines.push(`Mixing these conditions gives ${countOf(working.length - shown.length, 'more reading')}.`);

  // If the likeliest reading fails, the user must not take another for the only one.
  const [likeliest] = all;
  if (likeliest!.findings === undefined && likeliest!.options !== given)
    lines.push(
      `${when(likeliest!)}the closest flags are ${typedFlags(likeliest!.options).join(' ')}, but they end at: ${likeliest!.problem}`,
    );
  return indented(lines);
}

async function withDeclaration(readings: FileReadings, reading: FullReading): Promise<FullReading> {
  const reasons = (reading.findings ?? []).flatMap(({ verdict }) =>
    verdict.verdict === 'unknown' ? verdict.reason : [],
  );
  const [flag, condition] = DECLARATIONS.find(([name]) => reasons.some((one) => one.includes(flagOf(name)))) ?? [];
  if (flag === undefined) return reading;
  const options = { ...reading.options, [flag]: true };
  const attempt = await readings.attempt(options);
  return attempt.findings ? { ...attempt, options, conditions: [...reading.conditions, condition] } : reading;
}

function when({ conditions }: FullReading): string {
  return conditions.length === 0 ? '' : `if ${conditions.join(', and ')}, `;
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}
