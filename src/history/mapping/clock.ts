import { type DateOrder, DateOrders, parseDate, withYearFirst } from '../dates.ts';
import { HistoryError, show } from '../history-error.ts';

/** A time in nanoseconds since the epoch of the file, which may be 1970 or the boot of a machine. */
export type Instant = number | bigint;

/** The unit of the numeric times in a file. The serial dates of spreadsheets count days. */
export type TimeUnit = (typeof TIME_UNITS)[number];

export const TIME_UNITS = ['ns', 'us', 'ms', 's', 'd'] as const;

const NANOS: Readonly<Record<TimeUnit, number>> = { ns: 1, us: 1e3, ms: 1e6, s: 1e9, d: 86_400e9 };

/** A unit that was inferred from the first times of a file. */
export interface AssumedTimeUnit {
  readonly unit: TimeUnit;
  /** Whether the times look like Jepsen's, which count nanoseconds from the start of the run. */
  readonly isConventional: boolean;
  /** False if the times are no dates and too close together for nanoseconds, or if they may be serial dates. */
  readonly isPlausible: boolean;
}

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

/** With their fifteen digits, serial dates are exact to 9 µs. Rounding to this step restores the time that was entered. */
const SERIAL_STEP_NANOS = 10_000n;

/** Fractional times are assumed to be seconds if their typical gap is at most this, and milliseconds otherwise. */
const MAX_FRACTIONAL_GAP = 0.9;

/** If the typical gap between events is smaller than this, the unit is probably not nanoseconds. */
const MIN_GAP_NANOS = 1_000;

/** About 17 minutes. If the first timestamp is later, times are not relative to the start of the run. */
const MAX_START_NANOS = 1e12;

/** Whether a file with this first timestamp counts from the start of its run, and so needs no offset. */
export function isNearStart(first: unknown): boolean {
  return typeof first === 'number' && first >= 0 && first < MAX_START_NANOS;
}

/**
 * Infers the unit of a file's times from their size and the gaps between them. The numbers alone cannot always decide
 * this, so callers should report the result.
 *
 * @param times the first times of the file, as parsed
 * @returns undefined if none of them is a number
 */
export function inferTimeUnit(times: readonly unknown[]): AssumedTimeUnit | undefined {
  const numbers = times.flatMap((time) => numberOf(time) ?? []).map(Number);
  const [first] = numbers;
  if (first === undefined) return undefined;
  const gap = typicalGap(numbers);
  const hasFractions = !numbers.every(Number.isInteger);
  const serialSeconds = (first - SERIAL_DAY_OF_1970) * (NANOS.d / NANOS.s);
  if (hasFractions && serialSeconds >= MIN_DATE && serialSeconds < MAX_DATE) {
    const isSerial = areSerialDates(numbers);
    return { unit: isSerial ? 'd' : 's', isPlausible: isSerial, isConventional: false };
  }
  const isDateIn = (unit: TimeUnit): boolean => {
    const seconds = NANOS[unit] / NANOS.s;
    const isDate = first * seconds >= MIN_DATE && first * seconds < MAX_DATE;
    return isDate && (hasFractions || gap * seconds <= MAX_GAP[unit]);
  };
  const elapsed = !hasFractions ? 'ns' : gap > MAX_FRACTIONAL_GAP && gap < Infinity ? 'ms' : 's';
  const unit = TIME_UNITS.find(isDateIn) ?? elapsed;
  const isPlausible = unit !== 'ns' || gap >= MIN_GAP_NANOS;
  return { unit, isPlausible, isConventional: unit === 'ns' && isNearStart(first) && isPlausible };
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

/** Converts the times of one file to nanoseconds. */
export class TimeParser {
  readonly #unit: TimeUnit;
  readonly #dateOrder: DateOrder | undefined;
  #firstDate: { readonly recorded: unknown; readonly hasZone: boolean } | undefined;

  constructor(unit: TimeUnit, dateOrder: DateOrder | undefined) {
    this.#dateOrder = dateOrder;
    this.#unit = unit;
  }

  /**
   * @param time a number in the file's unit, which may be in quotes, or a date
   * @throws HistoryError for any other value, or a date that can't be compared with the first one
   */
  parse(time: unknown, field: string): Instant {
    const number = numberOf(time);
    if (number !== undefined) return inNanos(number, this.#unit, time);
    const date = parseDate(time) ?? this.#parseYearLast(time);
    if (date === undefined)
      throw new HistoryError(
        `${show(time)} is not a time; expected a number, or a date such as "2024-05-03T10:15:30.123Z". In a spreadsheet, format the column as yyyy-mm-dd hh:mm:ss.000`,
        { field },
      );
    const { seconds, fraction, hasZone } = date;
    this.#firstDate ??= { recorded: time, hasZone };
    if (hasZone !== this.#firstDate.hasZone)
      throw new HistoryError(
        `${show(time)} has ${hasZone ? 'a' : 'no'} time zone, unlike ${show(this.#firstDate.recorded)}; give all times a zone`,
        { field },
      );
    return BigInt(seconds) * 1_000_000_000n + billionthsOf(fraction);
  }

  /** Unless the order of day and month is given, each date must show it by itself. */
  #parseYearLast(time: unknown): ReturnType<typeof parseDate> {
    if (typeof time !== 'string') return undefined;
    const orders = new DateOrders();
    orders.add(time);
    const order = this.#dateOrder ?? orders.order(false);
    return order && parseDate(withYearFirst(time, order));
  }
}

function inNanos(number: number | bigint, unit: TimeUnit, recorded: unknown): Instant {
  if (unit === 'ns' && number === recorded && Number.isInteger(number)) return number;
  const scale = BigInt(NANOS[unit]);
  if (typeof number === 'bigint') return number * scale;
  if (typeof recorded === 'number' && Number.isInteger(recorded)) return BigInt(recorded) * scale;
  // The shortest form of a double has the digits that were recorded. It has an exponent below 1e-6.
  const digits =
    typeof recorded === 'string' ? recorded : Math.abs(number) < 1e-6 ? number.toFixed(20) : String(number);
  const [whole, fraction = ''] = digits.split('.');
  const step = unit === 'd' ? SERIAL_STEP_NANOS : 1n;
  const divisor = 10n ** BigInt(fraction.length) * step;
  return ((BigInt(whole! + fraction) * scale + divisor / 2n) / divisor) * step;
}

function billionthsOf(fraction: string): bigint {
  return BigInt(Number(fraction.slice(0, 9)) * 10 ** Math.max(0, 9 - fraction.length));
}

function numberOf(time: unknown): number | bigint | undefined {
  if (typeof time === 'number') return Number.isFinite(time) ? time : undefined;
  if (typeof time !== 'string') return typeof time === 'bigint' ? time : undefined;
  // After nanoseconds since 1970, a fraction of ten digits is the counter of a hybrid logical clock.
  if (/^(?:\d+|\d{17,}\.\d{10})$/.test(time)) return BigInt(time.replace(/\..*/, ''));
  return /^\d+\.\d+$/.test(time) ? Number(time) : undefined;
}

/** Nanoseconds from one time to another; 0 if the second is earlier. */
export function nanosBetween(first: Instant, instant: Instant): number {
  return Math.max(0, Number(BigInt(instant) - BigInt(first)));
}
