// Gives `Temporal` the clock, time zone and locale of the running process.
import type { ProcessContext } from '../process/context.ts';
import { stepForClock } from '../process/steps.ts';
import { type Patch, patchMethod } from './patch.ts';
import { localeOf, withLocale, zoneOf } from './time.ts';

function instantOf(process: ProcessContext): Temporal.Instant {
  stepForClock();
  return new Temporal.Instant(1000n * BigInt(Math.floor(process.wallClockMicros())));
}

function zonedNow(process: ProcessContext, [zone = zoneOf(process)]: readonly unknown[]): Temporal.ZonedDateTime {
  return instantOf(process).toZonedDateTimeISO(zone as string);
}

export function temporalPatches(): readonly Patch[] {
  // Node can be built without it.
  if (typeof Temporal === 'undefined') return [];
  const { Now, Duration, Instant, PlainDate, PlainDateTime, PlainMonthDay, PlainTime, PlainYearMonth } = Temporal;
  return [
    patchMethod(Now, 'instant', instantOf),
    patchMethod(Now, 'timeZoneId', (process) => zonedNow(process, []).timeZoneId),
    patchMethod(Now, 'zonedDateTimeISO', (process, _real, args) => zonedNow(process, args)),
    patchMethod(Now, 'plainDateTimeISO', (process, _real, args) => zonedNow(process, args).toPlainDateTime()),
    patchMethod(Now, 'plainDateISO', (process, _real, args) => zonedNow(process, args).toPlainDate()),
    patchMethod(Now, 'plainTimeISO', (process, _real, args) => zonedNow(process, args).toPlainTime()),
    ...[Duration, Instant, PlainDate, PlainDateTime, PlainMonthDay, PlainTime, PlainYearMonth].map(({ prototype }) =>
      patchMethod(prototype, 'toLocaleString', function (process, real, args) {
        return real.apply(this, withLocale(process, args));
      }),
    ),
    // This class has a time zone of its own, and rejects another.
    patchMethod(
      Temporal.ZonedDateTime.prototype,
      'toLocaleString',
      function (process, real, [locale = localeOf(process), options]) {
        return real.call(this, locale, options);
      },
    ),
  ];
}
