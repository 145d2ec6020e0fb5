// The one parser of dates. Libraries for dates round to milliseconds or nanoseconds, and stores print more digits.
import { isPlainObject } from './canonical.ts';

export interface ParsedDate {
  /** Since 1970. A date without a zone is counted as if it were in UTC. */
  readonly seconds: number;
  /** The digits after the decimal point. */
  readonly fraction: string;
  /** Dates with and without a zone can't be compared. */
  readonly hasZone: boolean;
}

const DAY = String.raw`(\d{4})-(\d\d)-(\d\d)`;
/** Java leaves out the seconds if they are 0, and spreadsheets the leading zero of the hour. */
const CLOCK = String.raw`([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d|60)(?:[.,](\d+))?)?`;
const OFFSET = String.raw`([+-])([01]\d|2[0-3])(?::?([0-5]\d))?`;
/** After the offset, Java names the zone in brackets. Go abbreviates it, and may add its monotonic clock. */
const ZONE_NAME = String.raw`(?:\[[\w/:+-]+\]| [\w+-]+)?(?: m=[+-][\d.]+)?`;
const DATE = new RegExp(`^${DAY}[T ]${CLOCK}(?: ?(Z|UTC|GMT|${OFFSET})${ZONE_NAME})?$`, 'i');

/**
 * Parses RFC 3339, and its variations in PostgreSQL, Go, Java, MongoDB's Extended JSON and EDN.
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
  const match = DATE.exec(text);
  if (match === null) return undefined;
  const [, year, month, day, hour, minute, second = 0, fraction = '', zone, sign, hours = 0, minutes = 0] = match;
  const midnight = Date.UTC(Number(year), Number(month) - 1, Number(day));
  // A day that doesn't exist falls into another month.
  if (new Date(midnight).getUTCMonth() !== Number(month) - 1) return undefined;
  const offset = (sign === '-' ? -1 : 1) * secondsOf(hours, minutes, 0);
  return {
    seconds: midnight / 1000 + secondsOf(hour!, minute!, second) - offset,
    fraction,
    hasZone: zone !== undefined,
  };
}

function secondsOf(hours: string | 0, minutes: string | 0, seconds: string | 0): number {
  return 3600 * Number(hours) + 60 * Number(minutes) + Number(seconds);
}

function ofMillis(millis: number): ParsedDate | undefined {
  if (!Number.isSafeInteger(millis)) return undefined;
  const seconds = Math.floor(millis / 1000);
  return { seconds, fraction: String(millis - 1000 * seconds).padStart(3, '0'), hasZone: true };
}
