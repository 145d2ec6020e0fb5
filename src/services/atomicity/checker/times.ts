// Finds times in text, and relates them to the trial that wrote them.
import type { Trial } from './trial.ts';

export type Period = Pick<Trial, 'startMillis' | 'endMillis'>;

/** A range of numbers, including both ends. */
export interface NumberRange {
  readonly low: number;
  readonly high: number;
}

/** A timestamp, with the range of offsets from "now" (in milliseconds) that it could have had when computed. */
export interface Timestamp extends NumberRange {
  readonly text: string;
}

const SECOND = 1_000;
export const DAY = 86_400_000;
const UNITS = Object.entries({ d: DAY, h: 3_600_000, min: 60_000, s: SECOND, ms: 1 });
/** A number is not treated as a timestamp if it would be more than this far from now. */
const MAX_DISTANCE = 11 * 365 * DAY;
/** Servers cache the time, and read it a little before they use it. */
const CLOCK_ERROR = 50;

const CLOCK = String.raw`\d\d:\d\d:\d\d(?:\.\d+)?`;
const FORMATS = [
  String.raw`(?<date>\d{4}-\d\d-\d\d)[T ](?<clock>${CLOCK})(?<zone>Z|[+-]\d\d(?::?\d\d)?)?`,
  String.raw`(?<written>[A-Z][a-z]{2}, \d\d? [A-Z][a-z]{2} \d{4} ${CLOCK})`,
  String.raw`(?<today>${CLOCK})`,
  String.raw`(?<![a-z])(?<digits>\d{14})(?![a-z])`,
  String.raw`(?<![a-z])(?<seconds>\d{10})(?<fraction>(?:\d{3}){0,3}(?:\.\d+)?)(?![a-z])`,
];
const TIME = new RegExp(String.raw`(?<!\d|\d\.)(?:${FORMATS.join('|')})(?!\d)`, 'g');

/** Splits a text into its times and the parts between them. A time without a zone is taken as UTC. */
export function splitAtTimes(text: string, period: Period): readonly (string | Timestamp)[] {
  const parts: (string | Timestamp)[] = [];
  let end = 0;
  for (const { 0: found, index, groups } of text.matchAll(TIME)) {
    const millis = millisOf(groups!, period);
    if (Number.isNaN(millis)) continue;
    // Whole seconds may have been rounded up or down.
    const error = CLOCK_ERROR + (millis % SECOND === 0 ? SECOND : 0);
    const time = { text: found, low: millis - period.endMillis - error, high: millis - period.startMillis + error };
    parts.push(text.slice(end, index), time);
    end = index + found.length;
  }
  return [...parts, text.slice(end)].filter((part) => part !== '');
}

function millisOf(groups: Readonly<Record<string, string | undefined>>, { startMillis }: Period): number {
  const { date, clock, zone = 'Z', written, today, digits, seconds, fraction } = groups;
  // oxlint-disable-next-line no-restricted-globals -- parsing reads no clock
  const { parse } = Date;
  if (date !== undefined) return parse(`${date}T${clock}${zone.length === 3 ? `${zone}:00` : zone}`);
  if (written !== undefined) return parse(`${written} GMT`);
  if (today !== undefined) return parse(`1970-01-01T${today}Z`) + startMillis - (startMillis % DAY);
  const millis =
    digits === undefined
      ? SECOND * Number(`${seconds}.${fraction!.replace('.', '')}`)
      : parse(digits.replace(/(....)(..)(..)(..)(..)(..)/, '$1-$2-$3T$4:$5:$6Z'));
  return Math.abs(millis - startMillis) < MAX_DISTANCE ? millis : NaN;
}

/** The gap between two intervals, or 0 if they overlap. */
export function distanceBetween(one: NumberRange, other: NumberRange): number {
  return Math.max(0, one.low - other.high, other.low - one.high);
}

export function isNow({ low, high }: NumberRange): boolean {
  return low <= 0 && high >= 0;
}

/** Formats a time as `<now>` or `<now + 2 h>`, using the roundest offset that fits. Past times are shown as is. */
export function nameTime(time: Timestamp): string {
  if (isNow(time)) return '<now>';
  if (time.high < 0) return time.text;
  const [name, unit] = UNITS.find(([, millis]) => Math.floor(time.high / millis) * millis >= time.low)!;
  return `<now + ${Math.round((time.low + time.high) / 2 / unit)} ${name}>`;
}
