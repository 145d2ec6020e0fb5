// The values in rows, seen as trees whose leaves can be masked.
import { MIN_GENERATED_ID, type RowChange } from './experiment.ts';

export type Leaf = string | number | boolean | null;

const TIMESTAMP = /^(\d{4}-\d\d-\d\d([T ]\d\d:\d\d[\d:.]*( ?(Z|UTC|[+-][\d:]+))?)?|\d\d:\d\d:\d\d[\d.+-]*)$/;
/** Seconds, milliseconds, microseconds or nanoseconds since 1970, from 2017 to 2033. */
const EPOCH = /^1[5-9]\d{8}(\d{3}){0,3}(\.\d+)?$/;
/** A time of day, seconds since 1970, or a date and time without separators. */
const TIME_IN_TEXT = /(?<!\d)(\d\d:\d\d:\d\d|1[5-9]\d{8}|20\d{12})(?!\d)/;
const NUMBER = /^-?\d+(\.\d+)?$/;
const UUID = /^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i;
/** A name of a field that is data, as in a map by id. */
const DATA_AS_NAME = /\d{4}|^(?=.*\d).{16}/;

export function isTime(value: Leaf): boolean {
  return TIMESTAMP.test(String(value)) || EPOCH.test(String(value));
}

/** The milliseconds since 1970 of a value for which `isTime` is true, taken as UTC; NaN for a time without a date. */
export function millisOf(time: Leaf): number {
  const text = String(time);
  if (EPOCH.test(text)) return Number(text.slice(0, 10)) * 1000;
  // oxlint-disable-next-line no-restricted-globals -- parsing reads no clock
  return Date.parse(`${text.slice(0, 10)}T${text.slice(11, 16) || '00:00'}Z`);
}

/**
 * A duration in days, which is coarse enough for equal runs to agree. It is rounded up from 19.5 hours, since neither the
 * offset of a time zone nor a usual timeout is near to that.
 */
export function roughDays(millis: number): number {
  return Math.floor((millis / 3_600_000 + 4.5) / 24);
}

/** Also true for text such as a message, or data that PHP has serialized. */
export function containsTime(value: Leaf): boolean {
  return isTime(value) || (!isUuid(value) && TIME_IN_TEXT.test(String(value)));
}

/** Whether a value is a number such as a balance or a count, and so neither a time nor an id from a sequence. */
export function isQuantity(value: Leaf): boolean {
  return NUMBER.test(String(value)) && Math.abs(Number(value)) < MIN_GENERATED_ID;
}

export function isUuid(value: Leaf): boolean {
  return UUID.test(String(value));
}

/** The values that identify new rows, as text. */
export function newIdsOf(changes: readonly RowChange[]): ReadonlySet<string> {
  return new Set(
    changes.flatMap(({ key, before, after }) =>
      before === null ? [...key, 'id'].flatMap((column) => (column in after! ? [String(after![column])] : [])) : [],
    ),
  );
}

export interface Mapping {
  leaf(value: Leaf, path: string): unknown;
  /** Gets the mapped items. The entries of a map by id are a list, too, but one without order. */
  list(items: unknown[], path: string, isOrdered: boolean): unknown;
}

/** Maps a value from the leaves up. Text with JSON in it is parsed. The items of a list share its path. */
export function mapValue(given: unknown, path: string, mapping: Mapping): unknown {
  const value = typeof given === 'string' && /^[[{]/.test(given) ? parseOrKeep(given) : given;
  if (typeof value !== 'object' || value === null) return mapping.leaf((value ?? null) as Leaf, path);
  const mapList = (items: readonly unknown[], isOrdered: boolean): unknown =>
    mapping.list(
      items.map((item) => mapValue(item, path, mapping)),
      path,
      isOrdered,
    );
  if (Array.isArray(value)) return mapList(value, true);
  const entries = Object.entries(value);
  if (entries.some(([name]) => DATA_AS_NAME.test(name)))
    return mapList(
      entries.map(([key, item]) => ({ key, value: item as unknown })),
      false,
    );
  return Object.fromEntries(entries.map(([name, item]) => [name, mapValue(item, `${path}.${name}`, mapping)]));
}

function parseOrKeep(text: string): unknown {
  try {
    return JSON.parse(quoteLongNumbers(text));
  } catch {
    return text;
  }
}

/** Turns the numbers of a JSON text that a double could round into strings, so that different ones stay different. */
export function quoteLongNumbers(json: string): string {
  return json.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|(-?[\d.]{16,}(?:e[+-]?\d+)?)/gi, (all, number?: string) =>
    number === undefined ? all : `"${number}"`,
  );
}
