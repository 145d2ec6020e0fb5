// Proposes the unit of numeric times, from their size and the gaps between them.
import { isNearStart, NANOS, numberOf, TIME_UNITS, type TimeUnit } from '../mapping/clock.ts';

/** The range of plausible recording dates, 2012 to 2040, in seconds since 1970. */
const MIN_DATE = 1_325_376_000;
const MAX_DATE = 2_208_988_800;

/**
 * A unit is plausible only if it makes the typical gap between events at most this many seconds. Nanoseconds since boot
 * can look like a date in another unit, but the gaps would then be at least a thousand times too long.
 */
const MAX_GAP: Readonly<Record<TimeUnit, number>> = { ns: Infinity, us: 0.9, ms: 5, s: 60, d: 0 };

/** Spreadsheets count days from 30 December 1899. */
const SERIAL_DAY_OF_1970 = 25_569;

/** Fractional times are assumed to be seconds if their typical gap is at most this, and milliseconds otherwise. */
const MAX_FRACTIONAL_GAP = 0.9;

/** If the typical gap between events is smaller than this, the unit is probably not nanoseconds. */
const MIN_GAP_NANOS = 1_000;

/** No test leaves an hour between its typical events. */
const MAX_GAP_NANOS = 3_600e9;

export const UNIT_NAMES: Readonly<Record<TimeUnit, string>> = {
  ns: 'nanoseconds',
  us: 'microseconds',
  ms: 'milliseconds',
  s: 'seconds',
  d: 'days, as in a spreadsheet',
};

export interface PossibleUnits {
  /** The likeliest comes first. */
  readonly units: readonly [TimeUnit, ...TimeUnit[]];
  /** Whether the times look like Jepsen's, which count nanoseconds from the start of the run. */
  readonly isConventional: boolean;
}

/**
 * @param times the first times of the file, as parsed
 * @returns undefined if none of them is a number
 */
export function possibleUnits(times: readonly unknown[]): PossibleUnits | undefined {
  const numbers = times.flatMap((time) => numberOf(time) ?? []).map(Number);
  const [first] = numbers;
  if (first === undefined) return undefined;
  const gap = typicalGap(numbers);
  const hasFractions = !numbers.every(Number.isInteger);
  const isRecent = (seconds: number): boolean => seconds >= MIN_DATE && seconds < MAX_DATE;
  if (hasFractions && isRecent((first - SERIAL_DAY_OF_1970) * (NANOS.d / NANOS.s)))
    return { units: areSerialDates(numbers) ? ['d'] : ['s', 'd', 'ms'], isConventional: false };

  const mayBeNanos = !hasFractions && gap >= MIN_GAP_NANOS;
  const ofDate = TIME_UNITS.find((unit) => unit !== 'd' && isRecent((first * NANOS[unit]) / NANOS.s));
  // A clock that counts nanoseconds since boot can look like a date in another unit.
  if (ofDate !== undefined && (!mayBeNanos || ofDate === 'ns')) return { units: [ofDate], isConventional: false };
  if (ofDate !== undefined) {
    const isDate = (gap * NANOS[ofDate]) / NANOS.s <= MAX_GAP[ofDate];
    return { units: isDate ? [ofDate, 'ns'] : ['ns', ofDate], isConventional: !isDate && isNearStart(first) };
  }
  const likeliest = !hasFractions ? 'ns' : gap > MAX_FRACTIONAL_GAP && gap < Infinity ? 'ms' : 's';
  const others = (['s', 'ms', 'us'] as const).filter(
    (unit) => unit !== likeliest && (gap === Infinity || gap * NANOS[unit] <= MAX_GAP_NANOS),
  );
  return { units: [likeliest, ...others], isConventional: mayBeNanos && isNearStart(first) };
}

/**
 * Whether the numbers have long fractions, but are whole milliseconds if read as days. Any other number does that with a
 * chance of 2 in 100.
 */
function areSerialDates(numbers: readonly number[]): boolean {
  const long = new Set(numbers.filter((number) => /\.\d{8}/.test(String(number))));
  const millis = numbers.map((days) => days * (NANOS.d / NANOS.ms));
  return long.size >= 3 && millis.every((one) => Math.abs(one - Math.round(one)) < 0.01);
}

/**
 * The typical gap between distinct times, or Infinity if there is none. Uses the lower quartile, so that long pauses
 * don't skew the result.
 */
function typicalGap(times: readonly number[]): number {
  const sorted = Float64Array.from(new Set(times)).sort();
  const gaps = sorted.subarray(1).map((time, i) => time - sorted[i]!);
  return gaps.sort()[(gaps.length - 1) >> 2] ?? Infinity;
}
