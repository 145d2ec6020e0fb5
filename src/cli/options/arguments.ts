import { parseJson as parseExactly } from '../../history/json/exact-json.ts';
import { MAX_SEEDS, type SeedRange } from '../../search/plans/setting.ts';
import { UsageError } from '../../support/errors.ts';
import type { Shard } from '../../support/shard.ts';
import { MAX_DURATION_MILLIS, MICROS_PER_MILLI, parseMicros } from '../../support/units.ts';

const MAX_SHARDS = 10_000;

/** @throws UsageError for anything but a safe integer from 0 */
export function parseSeed(flag: string, given: string): number {
  const seed = parseInteger(given);
  if (seed === undefined)
    throw new UsageError(`invalid ${flag} "${given}": expected an integer from 0 to ${Number.MAX_SAFE_INTEGER}.`);
  return seed;
}

/** @throws UsageError for anything but a single seed or `A..B` with A <= B */
export function parseSeeds(flag: string, given: string): SeedRange {
  const [from = '', to = from, ...rest] = given.split('..');
  if (rest.length > 0) throw new UsageError(`invalid ${flag} "${given}": expected a range A..B, such as 1..300.`);
  const first = parseSeed(flag, from);
  const last = parseSeed(flag, to);
  if (first > last) throw new UsageError(`${flag} "${given}" is an empty range: ${first} is greater than ${last}.`);
  if (last - first >= MAX_SEEDS)
    throw new UsageError(`${flag} "${given}" has more than ${MAX_SEEDS} seeds; split it into smaller ranges.`);
  return { first, last };
}

/** @throws UsageError unless the value is an integer from 1 to `max` */
export function parseCount(flag: string, given: string, max: number): number {
  const count = parseInteger(given);
  if (count === undefined || count < 1 || count > max)
    throw new UsageError(`invalid ${flag} "${given}": expected an integer from 1 to ${max}.`);
  return count;
}

/** @throws UsageError for anything but `i/n` with 1 <= i <= n */
export function parseShard(flag: string, given: string): Shard {
  const [index, of, ...rest] = given.split('/').map(parseInteger);
  if (index === undefined || of === undefined || rest.length > 0 || index < 1 || index > of || of > MAX_SHARDS)
    throw new UsageError(`invalid ${flag} "${given}": expected i/n, such as 1/3, 2/3 or 3/3 (n up to ${MAX_SHARDS}).`);
  return { index, of };
}

/**
 * Converts a duration to milliseconds.
 *
 * @throws UsageError for anything but a positive number with a unit
 */
export function parseDuration(flag: string, given: string): number {
  const millis = Math.round((parseMicros(given) ?? 0) / MICROS_PER_MILLI);
  if (millis < 1 || millis > MAX_DURATION_MILLIS)
    throw new UsageError(`invalid ${flag} "${given}": expected a duration such as 90s, 10m or 1.5h, up to 500h.`);
  return millis;
}

/** Jepsen's and Maelstrom's flags are numbers of seconds without a unit. */
export function withSeconds(given: string): string {
  return /^[\d.]+$/.test(given) ? `${given}s` : given;
}

function parseInteger(given: string): number | undefined {
  if (!/^\d+$/.test(given)) return undefined;
  const number = Number(given);
  return Number.isSafeInteger(number) ? number : undefined;
}

/** @throws UsageError for invalid JSON */
export function parseJsonFlag(flag: string, given: string, example = '"x"'): unknown {
  try {
    return parseExactly(given);
  } catch {
    throw new UsageError(`invalid ${flag} ${given}: expected JSON; strings need quotes, as in ${flag} '${example}'.`);
  }
}
