// The one parser of dates. Libraries for dates round to milliseconds or nanoseconds, and stores print more digits.
import { isPlainObject } from './canonical.ts';
import { HistoryError, show } from './history-error.ts';

export interface ParsedDate {
  /** Since 1970. A date without a zone is counted as if it were in UTC. */
  readonly seconds: number;
  /** The digits after the decimal point. */
  readonly fraction: string;
  /** Dates with and without a zone can't be compared. */
  readonly hasZone: boolean;
}

const DAY = String.raw`(\d{4})[-/](\d\d?)[-/](\d\d?)`;
/** Java leaves out the seconds if they are 0, and spreadsheets the leading zero of the hour. */
const CLOCK = String.raw`([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d|60)(?:[.,](\d+))?)?(?:\s?([AP])M)?`;
const OFFSET = String.raw`([+-])([01]\d|2[0-3])(?::?([0-5]\d))?`;
/** After the offset, Java names the zone in brackets. Go abbreviates it, and may add its monotonic clock. */
const ZONE_NAME = String.raw`(?:\[[\w/:+-]+\]| [\w+-]+)?(?: m=[+-][\d.]+)?`;
const DATE = new RegExp(`^${DAY}(?:T|,? +)${CLOCK}(?: ?(Z|UTC|GMT|${OFFSET})${ZONE_NAME})?$`, 'i');

/**
 * Parses RFC 3339, and its variations in PostgreSQL, Go, Java, MongoDB's Extended JSON, EDN and spreadsheets.
 *
 * @returns undefined for anything else, such as February 30
 */
export function parseDate(recorded: unknown): ParsedDate | undefined {
  if (typeof recorded === 'string') return parseText(recorded);
  if (!isPlainObject(recorded) || Object.keys(recorded).length !== 1) return undefined;
  const inner = recorded['$date'] ?? recorded['#inst'];
  const date = typeof inner === 'string' ? parseText(inner) : ofMillis(Number(Object(inner)['$numberLong'] ?? inner));
  // Both types are instants, in UTC unless they say otherwise.
  return date && { ...date, hasZone: true };
}

function parseText(text: string): ParsedDate | undefined {
  // Wherever dates have dots, the day comes first.
  const match = DATE.exec(text[1] === '.' || text[2] === '.' ? withYearFirst(text, 'dmy') : text);
  if (match === null) return undefined;
  const [, year, month, day, shown, minute, second = 0, fraction = '', half, zone, sign, hours = 0, minutes = 0] =
    match;
  const hour = half === undefined ? shown! : (Number(shown) % 12) + (/p/i.test(half) ? 12 : 0);
  const midnight = midnightOf(Number(year), Number(month), Number(day));
  if (midnight === undefined) return undefined;
  const offset = (sign === '-' ? -1 : 1) * secondsOf(hours, minutes, 0);
  return {
    seconds: midnight / 1000 + secondsOf(hour, minute!, second) - offset,
    fraction,
    hasZone: zone !== undefined,
  };
}

/** Most dates of a file are on the day of the one before. */
let lastDay: { readonly code: number; readonly midnight: number | undefined } = { code: 0, midnight: undefined };

function midnightOf(year: number, month: number, day: number): number | undefined {
  const code = 10_000 * year + 100 * month + day;
  if (code !== lastDay.code) {
    const midnight = Date.UTC(year, month - 1, day);
    // A day that doesn't exist falls into another month.
    lastDay = { code, midnight: new Date(midnight).getUTCMonth() === month - 1 ? midnight : undefined };
  }
  return lastDay.midnight;
}

function secondsOf(hours: string | number, minutes: string | 0, seconds: string | 0): number {
  return 3600 * Number(hours) + 60 * Number(minutes) + Number(seconds);
}

function ofMillis(millis: number): ParsedDate | undefined {
  if (!Number.isSafeInteger(millis)) return undefined;
  const seconds = Math.floor(millis / 1000);
  return { seconds, fraction: String(millis - 1000 * seconds).padStart(3, '0'), hasZone: true };
}

/** Whether the day or the month comes first in a date such as `03/05/2024`. */
export type DateOrder = (typeof DATE_ORDERS)[number];

export const DATE_ORDERS = ['dmy', 'mdy'] as const;

const YEAR_LAST = /^(\d\d?)([-/.])(\d\d?)\2(\d{4}|\d\d)(?=[ ,T])/;

/** Rewrites a date that ends with its year. Returns any other text unchanged. */
export function withYearFirst(text: string, order: DateOrder): string {
  return text.replace(YEAR_LAST, (_, first: string, mark: string, second: string, year: string) => {
    const [day, month] = order === 'dmy' || mark === '.' ? [first, second] : [second, first];
    return `${year.padStart(4, '20')}-${month}-${day}`;
  });
}

/** Finds the order of day and month that fits all dates of a file. */
export class DateOrders {
  readonly #firsts = new Set<number>();
  readonly #seconds = new Set<number>();
  readonly #years = new Set<string>();
  #example = '';

  add(text: string): void {
    if (text[1] !== '/' && text[2] !== '/' && text[1] !== '-' && text[2] !== '-') return;
    const [, first, mark = '.', second, year] = YEAR_LAST.exec(text) ?? [];
    if (mark === '.') return;
    this.#firsts.add(Number(first));
    this.#seconds.add(Number(second));
    this.#years.add(year!);
    this.#example ||= text;
  }

  /**
   * @param isWhole false if more dates may follow
   * @returns undefined if there are no such dates
   * @throws HistoryError if both orders fit, and give different times between the dates
   */
  order(isWhole: boolean): DateOrder | undefined {
    if (this.#example === '') return undefined;
    if (Math.max(...this.#firsts) > 12) return 'dmy';
    if (Math.max(...this.#seconds) > 12) return 'mdy';
    const isOneDay = this.#firsts.size === 1 && this.#seconds.size === 1 && this.#years.size === 1;
    if (isOneDay && isWhole) return 'mdy';
    // A recording has more days than months.
    const orders = this.#firsts.size > this.#seconds.size ? ['dmy', 'mdy'] : ['mdy', 'dmy'];
    const readings = orders.map((dateOrder) => ({
      flags: { dateOrder },
      condition: `the ${dateOrder === 'dmy' ? 'day' : 'month'} comes first`,
    }));
    throw new HistoryError(
      `${show(this.#example)} may begin with the day or the month; add --date-order dmy or --date-order mdy (\`dateOrder\`)`,
      {},
      { readings },
    );
  }
}
