import { TIME_UNITS } from '../../history/mapping/clock.ts';
import { DATE_ORDERS } from '../../history/dates.ts';
import { DURATION_FIELDS } from '../../history/mapping/durations.ts';
import { FORMATS } from '../../history/formats/format.ts';
import type { ReadOptions } from '../../history/input.ts';
import { EXPECTED, FIELDS, IN_VALUE, JSON_FIELDS } from '../../history/mapping/mapping.ts';
import { PAYMENT_ROWS } from '../../history/payment-names.ts';
import { flagOf } from '../../history/text/plain-text.ts';
import { UsageError } from '../../support/errors.ts';
import { quotedFlag, shellWord } from '../../support/shell-words.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import type { WorkloadOptions } from '../../workloads/catalogue/catalogue.ts';
import { CHECK_OPTIONS, type CheckFlags } from '../options/check-options.ts';

/** The flags of `capcheck check` as they were typed. Most only become options of a workload. */
export type CheckOptions = {
  readonly [Name in keyof CheckFlags]?: CheckFlags[Name] extends boolean | readonly string[]
    ? CheckFlags[Name]
    : string;
} & Partial<Readonly<Record<'workload' | 'workers' | 'out', string>>> & {
    readonly json?: boolean;
    readonly guarantee?: readonly string[];
  };

/** The option of a workload or guarantee that each flag sets. */
const OPTION_OF_FLAG: Readonly<Partial<Record<keyof CheckFlags, keyof WorkloadOptions>>> = {
  initial: 'initial',
  independent: 'independent',
  rejection: 'rejections',
  ignoreErrors: 'rejections',
  ignoreResults: 'ignoreResults',
  only: 'fs',
  memory: 'memoryBytes',
  steps: 'stepBudget',
  trustHints: 'trustHints',
  isolation: 'isolation',
  allLevels: 'allLevels',
  allowStaleFinalReads: 'allowStaleFinalReads',
  lastReadsFinal: 'lastReadsFinal',
  allowUnreadWrites: 'allowUnreadWrites',
  assume: 'assume',
  maxStaleness: 'maxStaleness',
  cache: 'cache',
  total: 'total',
  accounts: 'accounts',
  negativeBalances: 'negativeBalances',
  atLeastOnce: 'atLeastOnce',
  keysPerAccount: 'keysPerAccount',
  oneChargePerOrder: 'oneChargePerOrder',
  rows: 'rows',
  ignoreField: 'ignoreFields',
  unordered: 'unordered',
  settle: 'settleMicros',
  conflicts: 'conflicts',
  clockError: 'clockErrorMicros',
  timestamps: 'timestamps',
  allowResurrection: 'allowResurrection',
  max: 'max',
  ttl: 'ttlMillis',
  reentry: 'reentry',
  permits: 'permits',
  tolerance: 'toleranceMillis',
};

/** The flags that set an option of a workload or guarantee. */
export const WORKLOAD_FLAGS = Object.keys(OPTION_OF_FLAG) as readonly (keyof CheckFlags)[];

/** The flags that set these options. */
export function flagsFor(options: readonly (keyof WorkloadOptions)[]): readonly (keyof CheckFlags)[] {
  return WORKLOAD_FLAGS.filter((flag) => options.includes(OPTION_OF_FLAG[flag]!));
}

/**
 * Translates flags into the options of a workload or guarantee.
 *
 * @param subject its name in error messages
 * @throws UsageError for an invalid value, or a flag whose option is not `accepted`
 */
export function parseWorkloadOptions(
  given: CheckOptions,
  subject: string,
  accepted: readonly (keyof WorkloadOptions)[],
): WorkloadOptions {
  const table = Object.entries(OPTION_OF_FLAG) as [keyof CheckFlags, keyof WorkloadOptions][];
  const options: Record<string, unknown> = {};
  for (const [name, option] of table.filter(([flag]) => given[flag] !== undefined)) {
    // The reader takes this flag too.
    if (name === 'ignoreField' && !accepted.includes(option)) continue;
    if (!accepted.includes(option)) {
      const others = flagsFor(accepted).map(flagOf).join(', ');
      throw new UsageError(`${flagOf(name)} does not apply to ${subject}${others && `, which accepts ${others}`}.`);
    }
    if (option in options)
      throw new UsageError(
        `${flagOf(table.find(([, other]) => other === option)![0])} and ${flagOf(name)} are mutually exclusive.`,
      );
    options[option] = parseWorkloadOption(name, given);
  }
  return options;
}

function parseWorkloadOption(name: keyof CheckFlags, given: CheckOptions): unknown {
  if (name === 'ignoreErrors') return false;
  if (name === 'rejection') return Object.fromEntries(parsePairs('--rejection', given.rejection!, 'not-found=absent'));
  if (name === 'ignoreField') return splitNames(given.ignoreField!);
  if (name !== 'assume') return CHECK_OPTIONS[name].parse(given[name]!, flagOf(name));
  return given
    .assume!.flatMap((several) => several.split(','))
    .map((one) => (one === 'wfr' ? 'writes-follow-reads' : one));
}

/** Translates the flags that say how to read a file. */
export function parseReadOptions(given: CheckOptions): ReadOptions {
  const { format, encoding, map, rename, ignoreField, timeUnit, dateOrder, sort, fileOrder, renumber } = given;
  if (sort && fileOrder) throw new UsageError('--sort and --file-order are mutually exclusive.');
  if (renumber === false && (map ?? rename ?? timeUnit ?? dateOrder ?? sort) !== undefined)
    throw new UsageError(
      '--no-renumber reads the file unchanged and cannot be used with --map, --rename, --time-unit, --date-order or --sort.',
    );
  const fields = map && parsePairs('--map', map, 'ts=time');
  for (const field of fields?.values() ?? [])
    if (!field.startsWith(IN_VALUE))
      parseName('operation field', field, [...FIELDS, EXPECTED, ...DURATION_FIELDS, ...JSON_FIELDS, `${IN_VALUE}NAME`]);
  const words = rename && parsePairs('--rename', rename, 'put=write');
  return {
    ...(format !== undefined && { format: parseName('format', format, FORMATS) }),
    ...((fields ?? words) && { names: { ...(fields && { fields }), ...(words && { words }) } }),
    ...(renumber !== undefined && { renumber }),
    ...(timeUnit !== undefined && { timeUnit: parseName('time unit', timeUnit, TIME_UNITS) }),
    ...(dateOrder !== undefined && { dateOrder: parseName('order of dates', dateOrder, DATE_ORDERS) }),
    ...(given.rows !== undefined && { rows: parseName('kind of rows', given.rows, PAYMENT_ROWS) }),
    ...(given.emptyReply !== undefined && {
      emptyReply: parseName('meaning of an empty reply', given.emptyReply, ['text', 'null', 'either'] as const),
    }),
    ...(given.skipMessages === true && { skipMessages: true }),
    ...(encoding !== undefined && { encoding }),
    ...(ignoreField && { ignoreFields: splitNames(ignoreField) }),
    ...((sort ?? fileOrder) && { sorted: sort === true }),
  };
}

/** Splits comma-separated names. A comma in brackets, as in `Start (UTC, ms)`, belongs to its name. */
export function splitNames(given: readonly string[]): readonly string[] {
  return given.flatMap((several) => several.split(/,(?![^(]*\))/));
}

/** Parses comma-separated `FROM=TO` pairs. Only FROM is the user's text, and may have commas and equals signs. */
export function parsePairs(flag: string, given: readonly string[], example: string): ReadonlyMap<string, string> {
  const pairs = new Map<string, string>();
  for (const several of given) {
    const rest = several.replace(/(.+?)=([^,=]+)(?:,|$)/gsy, (_, from: string, to: string) => {
      pairs.set(from.trim(), to.trim());
      return '';
    });
    if (rest !== '' || several === '')
      throw new UsageError(`invalid ${flag} ${rest}: expected FROM=TO, such as ${example}.`);
  }
  return pairs;
}

/** The command line that checks a file with these flags. */
export function checkCommand(file: string, options: CheckOptions): string {
  return ['npx capcheck check', shellWord(file), ...typedFlags(options)].join(' ');
}

export function typedFlags(options: CheckOptions): readonly string[] {
  return Object.entries(options).flatMap(([name, given]) => {
    const flag = flagOf(name);
    if (typeof given === 'boolean') return given ? flag : flag.replace('--', '--no-');
    return [given].flat().map((one) => quotedFlag(flag, one));
  });
}

/** A workload lacks the flag that gives its bound. */
export class MissingBoundError extends UsageError {
  readonly flag: 'ttl' | 'maxStaleness';

  constructor(workload: string, flag: MissingBoundError['flag'], expected: string) {
    super(`${workload} requires ${flagOf(flag)}: ${expected}.`);
    this.flag = flag;
  }
}
