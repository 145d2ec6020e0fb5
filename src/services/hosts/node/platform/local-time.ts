// Emulates a time zone and locale for each simulated process, based on its environment variables. V8's own settings are
// shared by all threads.
import { memoized } from '../../../../support/memoized.ts';
import { currentProcess, type ProcessContext } from '../process/context.ts';
import { settingsOf } from './environment.ts';
import { type Patch, patchMethod } from './patch.ts';

const RealDate = Date;
const { DateTimeFormat } = Intl;
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const FIELDS = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'] as const;
const FORMATTERS = [
  'DateTimeFormat',
  'NumberFormat',
  'Collator',
  'PluralRules',
  'RelativeTimeFormat',
  'ListFormat',
] as const;
/** A date that names its zone, or an ISO date without a time, which is in UTC. */
const ABSOLUTE_DATE =
  /(?<![a-z])(?:Z|UTC?|GMT|[ECMP][SD]T)\b|:[\d.]+\s*(?:[ap]m\s*)?[+-]\d|^(?:[+-]\d\d)?\d{4}(?:-\d\d){0,2}$/i;

const zoneFormat = memoized(
  (timeZone: string, timeZoneName: 'long' | 'longOffset') => new DateTimeFormat('en-US', { timeZone, timeZoneName }),
);

const isKnownZone = memoized((zone: string) => {
  try {
    return Boolean(zoneFormat(zone, 'longOffset'));
  } catch {
    return false;
  }
});

function zoneOf(process: ProcessContext): string {
  const zone = settingsOf(process)['TZ']?.replace(/^:/, '') || 'UTC';
  if (zone === 'UTC' || isKnownZone(zone)) return zone;
  process.machine.noteLimit('node-time-zone');
  return 'UTC';
}

function localeOf(process: ProcessContext): string {
  const { LC_ALL, LC_MESSAGES, LANG } = settingsOf(process);
  return /^[a-z]{2,3}(_[A-Z]{2})?/.exec(LC_ALL ?? LC_MESSAGES ?? LANG ?? '')?.[0].replace('_', '-') ?? 'en-US';
}

function zoneName(process: ProcessContext, ms: number, style: 'long' | 'longOffset'): string {
  return zoneFormat(zoneOf(process), style).formatToParts(ms).at(-1)!.value;
}

/** How many milliseconds the local time is ahead of UTC. */
function offsetAt(process: ProcessContext, ms: number): number {
  if (zoneOf(process) === 'UTC' || Number.isNaN(new RealDate(ms).getTime())) return 0;
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /([+-])(\d+):(\d+)(?::(\d+))?/.exec(zoneName(process, ms, 'longOffset')) ?? [];
  return (sign === '-' ? -1000 : 1000) * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
}

/** Returns a date whose UTC fields equal the given date's local fields. */
function toLocal(process: ProcessContext, date: Date): Date {
  return new RealDate(date.getTime() + offsetAt(process, date.getTime()));
}

/** The inverse of `toLocal`. Times that are skipped or repeated by an offset change use the earlier offset. */
export function fromLocal(process: ProcessContext, localMs: number): number {
  const offsets = [-DAY_MS, DAY_MS].map((distance) => offsetAt(process, localMs + distance));
  return localMs - (offsets.find((offset) => offsetAt(process, localMs - offset) === offset) ?? offsets[0]!);
}

function describe(process: ProcessContext, date: Date): [day: string, time: string] {
  const [weekday, day, month, year, time] = toLocal(process, date).toUTCString().split(/,? /);
  const offset = zoneName(process, date.getTime(), 'longOffset').slice(3, 9).replace(':', '') || '+0000';
  return [`${weekday} ${month} ${day} ${year}`, `${time} GMT${offset} (${zoneName(process, date.getTime(), 'long')})`];
}

function withDefaults(process: ProcessContext, [locale = localeOf(process), options]: readonly unknown[]): unknown[] {
  const given = options as Intl.DateTimeFormatOptions | undefined;
  return [locale, { ...given, timeZone: given?.timeZone ?? zoneOf(process) }];
}

export const LOCAL_TIME_PATCHES: readonly Patch[] = [
  ...[...FIELDS, 'Day' as const].map((field) =>
    patchMethod(RealDate.prototype, `get${field}`, function (process) {
      return toLocal(process, this)[`getUTC${field}`]();
    }),
  ),
  ...FIELDS.map((field) =>
    patchMethod(RealDate.prototype, `set${field}`, function (process, _real, args) {
      return this.setTime(fromLocal(process, toLocal(process, this)[`setUTC${field}`](...(args as [number]))));
    }),
  ),
  patchMethod(RealDate.prototype, 'getTimezoneOffset', function (process) {
    return Math.trunc((this.getTime() - toLocal(process, this).getTime()) / MINUTE_MS);
  }),
  ...Object.entries({ toString: [0, 2], toDateString: [0, 1], toTimeString: [1, 2] }).map(([name, range]) =>
    patchMethod(RealDate.prototype, name, function (process, real) {
      return Number.isNaN(this.getTime())
        ? real.call(this)
        : describe(process, this)
            .slice(...range)
            .join(' ');
    }),
  ),
  patchMethod(RealDate, 'parse', (process, real, [given]) => {
    const text = String(given);
    const ms = real(text) as number;
    if (Number.isNaN(ms) || ABSOLUTE_DATE.test(text)) return ms;
    return fromLocal(process, real(/\dT\d/i.test(text) ? `${text}Z` : `${text} UTC`) as number);
  }),
  ...[
    ...['', 'Date', 'Time'].map((part): [object, string] => [RealDate.prototype, part]),
    ...[Number, BigInt].map(({ prototype }): [object, string] => [prototype, '']),
  ].map(([owner, part]) =>
    patchMethod(owner, `toLocale${part}String`, function (process, real, args) {
      return real.apply(this, withDefaults(process, args));
    }),
  ),
  patchMethod(
    String.prototype,
    'localeCompare',
    function (process, real, [other, locale = localeOf(process), options]) {
      return real.call(this, other, locale, options);
    },
  ),
  ...FORMATTERS.map((name) => {
    const complete = (args: unknown[]): unknown[] => {
      const process = currentProcess();
      return process === undefined ? args : withDefaults(process, args);
    };
    const patched = new Proxy(Intl[name], {
      apply: (real, _, args): unknown => Reflect.apply(real, undefined, complete(args)),
      construct: (real, args, subclass) => Reflect.construct(real, complete(args), subclass) as object,
    });
    return { owner: Intl, apply: () => Reflect.set(Intl, name, patched) };
  }),
];
