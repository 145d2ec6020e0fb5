// Shows how a table or a log was understood, and the commands that read it. Each of them has been run.
import { type HistoryError, show } from '../../history/history-error.ts';
import { flagOf } from '../../history/text/plain-text.ts';
import type { Fields } from '../../history/text/values.ts';
import { checkCommand, type CheckOptions } from './check-options.ts';
import { type FileReadings, type FullReading, ROWS_SHOWN, verdictsIn } from './readings.ts';

const MAX_COMMANDS = 6;

/** What a check may ask the user to declare, since an export has no marks for it. */
const DECLARATIONS = [
  ['lastReadsFinal', 'the store had had time to catch up before the last reads'],
  ['oneChargePerOrder', 'no order is paid in equal instalments'],
] as const;

/**
 * The lines to print after a refusal or a doubt.
 *
 * @param refusal undefined for a doubt
 */
export async function adviseOnFile(
  file: string,
  readings: FileReadings,
  given: CheckOptions,
  refusal?: HistoryError,
): Promise<readonly string[]> {
  // A broken history in another format may be huge, so don't read it again in vain.
  if (refusal !== undefined && refusal.fix === undefined && (await readings.propose(given)).length === 0) return [];
  const asGiven = await readings.attempt(given);
  const all: FullReading[] = [];
  for (const reading of await readings.complete(given)) all.push(await withDeclaration(readings, reading));
  const working = all.filter(({ findings, options }) => findings !== undefined && options !== given);
  const records = await readings.sample(given);

  const lines: string[] = [];
  if (asGiven.rows.length > 0 && (refusal === undefined || working.length === 0))
    lines.push('the first rows were read as:', ...indented(asGiven.rows));
  else if (working.length > 0)
    lines.push('with the flags below, the first rows are read as:', ...indented(working[0]!.rows));
  else if (records.length > 0)
    lines.push('the first rows are:', ...indented(records.slice(0, ROWS_SHOWN).map(fieldsText)));

  if (working.length > 1) lines.push('the file can be read in several ways, and only you know which is meant:');
  // Every verdict gets a command, however many readings there are.
  const firsts = [...Map.groupBy(working, verdictsIn).values()].map(([first]) => first!);
  const shown = new Set(
    [...firsts, ...working]
      .values()
      .filter((one, i) => i < firsts.length || !firsts.includes(one))
      .take(MAX_COMMANDS),
  );
  for (const reading of working.filter((one) => shown.has(one)))
    lines.push(`${when(reading)}try: ${checkCommand(file, reading.options)}`);
  if (working.length > shown.size) lines.push(`${working.length - shown.size} more readings mix these conditions.`);

  // If the likeliest reading fails, the user must not take another for the only one.
  const [likeliest] = all;
  if (likeliest!.findings === undefined && likeliest!.options !== given)
    lines.push(`${when(likeliest!)}no flags make the file readable: ${likeliest!.problem}`);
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

function fieldsText(record: Fields): string {
  return Object.entries(record)
    .map(([name, content]) => `${name}: ${show(content ?? null)}`)
    .join(', ');
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}
