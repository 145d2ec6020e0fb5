// Records that have one time and a duration, in place of the times of call and return.
import { decimalsIn, NANOS, TimeParser, type TimeUnit } from './clock.ts';
import { HistoryError, show } from '../history-error.ts';

export const DURATION_UNITS = ['s', 'ms', 'us', 'ns'] as const;

/** The targets of `--map` for a duration. A suffix states the unit. */
export const DURATION_FIELDS: readonly string[] = ['duration', ...DURATION_UNITS.map((unit) => `duration_${unit}`)];

const UNIT_WORDS: Readonly<Record<string, RegExp>> = {
  s: /^(?:s|secs?|seconds)$/,
  ms: /^(?:ms|msecs?|millis|milliseconds)$/,
  us: /^(?:[uµμ]s|usecs?|micros|microseconds)$/,
  ns: /^(?:ns|nsecs?|nanos|nanoseconds)$/,
};

/** The words of a name such as `latency_ms`, `TryLock` or `Time (s)`, in lower case. */
export function wordsOfName(name: string): readonly string[] {
  const spaced = name.replace(/(?<=\p{Ll})(?=\p{Lu})/gu, ' ');
  return spaced.toLowerCase().match(/[\p{L}\d]+/gu) ?? [];
}

/** The unit with which a name ends. */
export function unitInName(name: string): TimeUnit | undefined {
  const last = wordsOfName(name).at(-1) ?? '';
  return DURATION_UNITS.find((unit) => UNIT_WORDS[unit]!.test(last));
}

/** An interval as PostgreSQL, Python and pandas print it. */
const INTERVAL = /^(?:(\d+) days?,? )?(\d+):(\d\d):(\d\d(?:\.\d+)?)$/;
/** As Go prints it, and as people write it: `1m2.5s`, `21 ms`. */
const WITH_UNIT = /^(?:(\d+)h)?(?:(\d+)m(?=\d))?(\d+(?:\.\d+)?) ?(\p{L}+)$/u;

function nanosOf(amount: unknown, unit: TimeUnit): bigint {
  return BigInt(new TimeParser(unit, undefined).parse(amount, 'duration'));
}

/** The nanoseconds in a text that states its own unit. Undefined for anything else. */
export function statedDuration(cell: unknown): bigint | undefined {
  if (typeof cell !== 'string') return undefined;
  const interval = INTERVAL.exec(cell);
  if (interval !== null) {
    const [, days = 0, hours, minutes, seconds] = interval;
    return nanosOf(86_400 * Number(days) + 3600 * Number(hours) + 60 * Number(minutes), 's') + nanosOf(seconds, 's');
  }
  const [, hours = 0, minutes = 0, amount, word = ''] = WITH_UNIT.exec(cell) ?? [];
  const unit = unitInName(word);
  return unit && nanosOf(3600 * Number(hours) + 60 * Number(minutes), 's') + nanosOf(amount, unit);
}

/** The field that `--map` makes the duration. */
export class DurationField {
  readonly name: string;
  /** Its name after renaming. */
  readonly field: string;
  /** The nanoseconds of the last digit of the longest number so far. */
  step: number = Infinity;
  readonly #unit: TimeUnit | undefined;

  constructor(name: string, field: string) {
    this.name = name;
    this.field = field;
    this.#unit = unitInName(field) ?? unitInName(name);
  }

  /** @throws HistoryError for anything but a duration, or a number whose unit nothing states */
  parse(cell: unknown): bigint {
    const stated = statedDuration(cell);
    const [, amount = '', word = 's'] = /([\d.]+(?:e-\d+)?) ?(\p{L}+)?$/u.exec(String(cell)) ?? [];
    const unit = stated === undefined ? this.#unit : unitInName(word);
    this.step = Math.min(this.step, Math.ceil(NANOS[unit ?? 'ns'] / 10 ** decimalsIn(amount)));
    if (stated !== undefined) return stated;
    const place = { field: this.name };
    if (!/^\d+(?:\.\d+)?(?:e-\d+)?$/.test(String(cell)))
      throw new HistoryError(`${show(cell)} is not a duration; expected a number, "21.5ms" or "00:00:00.0215"`, place);
    if (this.#unit !== undefined) return nanosOf(cell, this.#unit);
    if (cell === 0) return 0n;
    throw new HistoryError(`${show(cell)} has no unit; map the field to ${DURATION_FIELDS.slice(1).join(', ')}`, place);
  }
}

/** The time that a client spent on a call. */
export interface Span {
  readonly process: unknown;
  from: bigint;
  to: bigint;
}

/**
 * Widens a call to the ticks of a clock that advances in steps. Equal times overlap, so the order of two calls then
 * holds wherever in their last digit they happened.
 */
export function spanOnTicks(process: unknown, at: bigint, nanos: bigint, step: bigint, isStart: boolean): Span {
  const length = ((nanos + step - 1n) / step) * step;
  return isStart ? { process, from: at, to: at + length } : { process, from: at - length, to: at };
}

/**
 * Widened calls of one client may overlap. This cuts the computed end of each back to the neighbour's recorded one, unless
 * some overlap by more than the `slack`, and so were concurrent.
 *
 * @param spans in the order of the file
 * @returns whether every client takes turns
 */
export function takeTurns(spans: readonly Span[], slack: bigint, isStart: boolean): boolean {
  let isSequential = true;
  for (const [process, own] of Map.groupBy(spans, (span) => span.process)) {
    if (process === undefined) continue;
    own.sort((a, b) => Number(isStart ? a.from - b.from : a.to - b.to));
    const overlapping = own.flatMap((span, i) =>
      i > 0 && span.from < own[i - 1]!.to ? [[own[i - 1]!, span] as const] : [],
    );
    const isConcurrent = overlapping.some(([first, second]) => first.to - second.from > slack);
    isSequential &&= !isConcurrent;
    for (const [first, second] of isConcurrent ? [] : overlapping)
      if (isStart) first.to = second.from;
      else second.from = first.to;
  }
  return isSequential;
}
