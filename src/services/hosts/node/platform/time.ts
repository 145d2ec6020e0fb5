import type * as PerfHooks from 'node:perf_hooks';
import { attempt } from '../../../../support/attempt.ts';
import { memoized } from '../../../../support/memoized.ts';
import { currentProcess, type ProcessContext } from '../process/context.ts';
import { stepForClock } from '../process/steps.ts';
import { settingsOf } from './environment.ts';
import { integerOf } from './node-errors.ts';
import { copyModule, noting, type Patch, patchMethod } from './patch.ts';
import { closed } from './refusals.ts';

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
  'DisplayNames',
  'DurationFormat',
  'Segmenter',
] as const;
/** A date that names its zone, or an ISO date without a time, which is in UTC. */
const ABSOLUTE_DATE =
  /(?<![a-z])(?:Z|UTC?|GMT|[ECMP][SD]T)\b|:[\d.]+\s*(?:[ap]m\s*)?[+-]\d|^(?:[+-]\d\d)?\d{4}(?:-\d\d){0,2}$/i;

const zoneFormat = memoized(
  (timeZone: string, timeZoneName: 'long' | 'longOffset') => new DateTimeFormat('en-US', { timeZone, timeZoneName }),
);

const isKnownZone = memoized((zone: string) => Boolean(attempt(() => zoneFormat(zone, 'longOffset'))));

export function zoneOf(process: ProcessContext): string {
  const zone = settingsOf(process)['TZ']?.replace(/^:/, '') || 'UTC';
  if (zone === 'UTC' || isKnownZone(zone)) return zone;
  process.machine.noteLimit('node-time-zone');
  return 'UTC';
}

export function localeOf(process: ProcessContext): string {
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
function fromLocal(process: ProcessContext, localMs: number): number {
  const offsets = [-DAY_MS, DAY_MS].map((distance) => offsetAt(process, localMs + distance));
  return localMs - (offsets.find((offset) => offsetAt(process, localMs - offset) === offset) ?? offsets[0]!);
}

function describe(process: ProcessContext, date: Date): [day: string, time: string] {
  const [weekday, day, month, year, time] = toLocal(process, date).toUTCString().split(/,? /);
  const offset = zoneName(process, date.getTime(), 'longOffset').slice(3, 9).replace(':', '') || '+0000';
  return [`${weekday} ${month} ${day} ${year}`, `${time} GMT${offset} (${zoneName(process, date.getTime(), 'long')})`];
}

export function withLocale(
  process: ProcessContext,
  [locale = localeOf(process), options]: readonly unknown[],
): unknown[] {
  const given = options as Intl.DateTimeFormatOptions | undefined;
  return [locale, { ...given, timeZone: given?.timeZone ?? zoneOf(process) }];
}

/**
 * Emulates a time zone and locale for each simulated process, based on its environment variables. V8's own settings are
 * shared by all threads.
 */
const LOCAL_TIME_PATCHES: readonly Patch[] = [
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
      return real.apply(this, withLocale(process, args));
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
      return process === undefined ? args : withLocale(process, args);
    };
    const patched = new Proxy(Intl[name], {
      apply: (real, _, args): unknown => Reflect.apply(real, undefined, complete(args)),
      construct: (real, args, subclass) => Reflect.construct(real, complete(args), subclass) as object,
    });
    return { owner: Intl, apply: () => Reflect.set(Intl, name, patched) };
  }),
];

function nowMs(process: ProcessContext): number {
  stepForClock();
  return Math.floor(process.wallClockMicros() / 1000);
}

/** The uptime in microseconds, as the program reads it. */
export function readUptime(process: ProcessContext): number {
  stepForClock();
  return process.uptimeMicros();
}

/** Converts `new Date` arguments to a timestamp. */
function timeOf(args: readonly unknown[]): number {
  if (args.length === 0) return RealDate.now();
  if (args.length === 1) return typeof args[0] === 'string' ? RealDate.parse(args[0]) : (args[0] as number);
  const process = currentProcess();
  const fields = args as [number, number];
  return process === undefined ? new RealDate(...fields).getTime() : fromLocal(process, RealDate.UTC(...fields));
}

/** `Date` for all processes. Its instances are real dates. */
export const SimulatedDate: DateConstructor = new Proxy(RealDate, {
  apply: () => new RealDate(RealDate.now()).toString(),
  construct: (_, args: unknown[], subclass: unknown) =>
    subclass === SimulatedDate
      ? new RealDate(timeOf(args))
      : Reflect.construct(RealDate, [timeOf(args)], subclass as DateConstructor),
});

const formatProperty = Object.getOwnPropertyDescriptor(Intl.DateTimeFormat.prototype, 'format')!;
const timeStampProperty = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp')!;

export const TIME_PATCHES: readonly Patch[] = [
  ...LOCAL_TIME_PATCHES,
  patchMethod(RealDate, 'now', nowMs),
  {
    owner: Event.prototype,
    apply: () =>
      Object.defineProperty(Event.prototype, 'timeStamp', {
        get(this: Event): unknown {
          const process = currentProcess();
          if (process === undefined) return timeStampProperty.get!.call(this);
          // The constructor of `Event` cannot be patched, so the stamp is the time at which it is first read.
          return Object.defineProperty(this, 'timeStamp', { value: process.uptimeMicros() / 1000 }).timeStamp;
        },
      }) as unknown,
  },
  // Libraries compare `value.constructor` with `Date`.
  { owner: RealDate.prototype, apply: () => Reflect.set(RealDate.prototype, 'constructor', SimulatedDate) },
  patchMethod(Intl.DateTimeFormat.prototype, 'formatToParts', function (process, real, [date = nowMs(process)]) {
    return real.call(this, date);
  }),
  {
    owner: Intl.DateTimeFormat.prototype,
    apply: () =>
      Object.defineProperty(Intl.DateTimeFormat.prototype, 'format', {
        get(this: Intl.DateTimeFormat) {
          const format = formatProperty.get!.call(this) as (date: unknown) => string;
          return (date: unknown = RealDate.now()) => format(date);
        },
      }),
  },
  patchMethod(AbortSignal, 'timeout', (process, _real, [ms]) => {
    const delayMs = integerOf('delay', ms, 0, 2 ** 32 - 1);
    const controller = new AbortController();
    const abort = (): void =>
      controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
    process.handles.delete(process.after(1000 * Math.max(1, delayMs), abort));
    return controller.signal;
  }),
];

const ignore = (): void => undefined;

/** The module `perf_hooks` of a process. It has the process's clock, and records no entries. */
export function createPerfHooks(process: ProcessContext, real: typeof PerfHooks): object {
  const now = (): number => readUptime(process) / 1000;
  const entry = (entryType: string) => (name: string) => ({ name, entryType, startTime: now(), duration: 0 });
  const performance = {
    now,
    timeOrigin: process.wallClockMicros() / 1000 - now(),
    mark: entry('mark'),
    timerify: (timed: unknown) => timed,
    ...noting(process, 'node-measurements', {
      measure: entry('measure'),
      eventLoopUtilization: () => ({ idle: now(), active: 0, utilization: 0 }),
      ...Object.fromEntries(['getEntries', 'getEntriesByName', 'getEntriesByType'].map((name) => [name, () => []])),
    }),
    clearMarks: ignore,
    clearMeasures: ignore,
    clearResourceTimings: ignore,
    markResourceTiming: ignore,
    setResourceTimingBufferSize: ignore,
  };
  return copyModule(real, {
    performance: closed('performance', real.performance, performance),
    eventLoopUtilization: performance.eventLoopUtilization,
    timerify: performance.timerify,
    PerformanceObserver: class {
      static readonly supportedEntryTypes = [];
      readonly observe = (): void => process.machine.noteLimit('node-measurements');
      readonly disconnect = ignore;
    },
    ...noting(process, 'node-measurements', {
      monitorEventLoopDelay: () => Object.assign(real.createHistogram(), { enable: ignore, disable: ignore }),
    }),
  });
}
