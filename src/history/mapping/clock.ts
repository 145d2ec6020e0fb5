import { type DateOrder, DateOrders, parseDate, withYearFirst } from '../dates.ts';
import { HistoryError, show } from '../history-error.ts';

/** A time in nanoseconds since the epoch of the file, which may be 1970 or the boot of a machine. */
export type Instant = number | bigint;

/** The unit of the numeric times in a file. The serial dates of spreadsheets count days. */
export type TimeUnit = (typeof TIME_UNITS)[number];

export const TIME_UNITS = ['ns', 'us', 'ms', 's', 'd'] as const;

export const NANOS: Readonly<Record<TimeUnit, number>> = { ns: 1, us: 1e3, ms: 1e6, s: 1e9, d: 86_400e9 };

/** With their fifteen digits, serial dates are exact to 9 µs. Rounding to this step restores the time that was entered. */
const SERIAL_STEP_NANOS = 10_000n;

/** About 17 minutes. If the first timestamp is later, times are not relative to the start of the run. */
const MAX_START_NANOS = 1e12;

/** Whether a file with this first timestamp counts from the start of its run, and so needs no offset. */
export function isNearStart(first: unknown): boolean {
  return typeof first === 'number' && first >= 0 && first < MAX_START_NANOS;
}

/** Converts the times of one file to nanoseconds. */
export class TimeParser {
  /** For each field, the most decimals that its times have, and the nanoseconds of the last of them. */
  readonly #steps = new Map<string, { decimals: number; nanos: number }>();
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
    if (number !== undefined) {
      const decimals = typeof number === 'bigint' || Number.isInteger(time) ? 0 : decimalsIn(String(time));
      this.#noteStep(field, decimals, this.#unit === 'd' ? 1 : NANOS[this.#unit]);
      return inNanos(number, this.#unit, time);
    }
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
    const hasSeconds = typeof time !== 'string' || /:\d\d:\d\d/.test(time);
    this.#noteStep(field, fraction.length, hasSeconds ? NANOS.s : 60 * NANOS.s);
    return BigInt(seconds) * 1_000_000_000n + billionthsOf(fraction);
  }

  /** The nanoseconds of the last digit of a field's times. A writer may drop trailing zeros, so the longest time counts. */
  stepOf(field: string): bigint {
    return BigInt(this.#steps.get(field)?.nanos ?? 1);
  }

  #noteStep(field: string, decimals: number, unitNanos: number): void {
    const known = this.#steps.get(field);
    if (known !== undefined && known.decimals >= decimals && known.nanos <= unitNanos) return;
    const nanos = Math.max(1, Math.round(unitNanos / 10 ** decimals));
    this.#steps.set(field, { decimals, nanos: Math.min(nanos, known?.nanos ?? nanos) });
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

export function decimalsIn(number: string): number {
  const [, fraction = '', exponent = 0] = /(?:\.(\d+))?(?:e-(\d+))?$/.exec(number)!;
  return fraction.length + Number(exponent);
}

function billionthsOf(fraction: string): bigint {
  return BigInt(Number(fraction.slice(0, 9)) * 10 ** Math.max(0, 9 - fraction.length));
}

export function numberOf(time: unknown): number | bigint | undefined {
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
