// Corrects the SCAN commands. js-redis-server uses a position as its cursor, so deleting elements mid-scan skips
// others. This version orders elements by hash, and uses the lowest unvisited hash as the cursor.
import type { RedisValue } from 'js-redis-server/core';
import { hashText } from '../../../../simulation/hash.ts';
import { array, bulk, type CommandCall, type Corrections, itemsOf, textOf } from './call.ts';

const DEFAULT_COUNT = 10;
const MAX_COMPACT_BYTES = 64;

const areShort = (texts: readonly string[]): boolean => texts.every(({ length }) => length <= MAX_COMPACT_BYTES);

/** Whether Redis, with its default settings, encodes a collection compactly. It then returns it in one page. */
const IS_COMPACT: Readonly<Record<string, (texts: readonly string[]) => boolean>> = {
  sscan: (texts) => texts.length <= 512 && texts.every((text) => /^(0|-?[1-9]\d{0,17})$/.test(text)),
  hscan: (texts) => texts.length <= 2 * 512 && areShort(texts),
  zscan: (texts) => texts.length <= 2 * 128 && areShort(texts),
};

function scan({ name, args, run }: CommandCall): RedisValue {
  // Run the original command only to validate the arguments.
  run(name, ...args);
  const key = name === 'scan' ? [] : args.slice(0, 1);
  const [cursor, ...options] = args.slice(key.length);
  const read = (...filters: readonly string[]): readonly RedisValue[] =>
    itemsOf(itemsOf(run(name, ...key, '0', ...filters, 'count', String(Number.MAX_SAFE_INTEGER)))[1]);
  const all = read().map((item) => textOf(item) ?? '');
  const matching = read(...options);
  if (IS_COMPACT[name]?.(all) === true) return array([bulk('0'), array(matching)]);

  const optionAt = (keyword: string): number =>
    options.findLastIndex((word, i) => i % 2 === 0 && word.toLowerCase() === keyword);
  const count = optionAt('count') < 0 ? DEFAULT_COUNT : Number(options[optionAt('count') + 1]);
  const width = name === 'hscan' || name === 'zscan' ? 2 : 1;
  const hashOf = (text = ''): number => hashText(text) >>> 0;
  const start = Number(cursor);
  const hashes = new Set(all.flatMap((text, i) => (i % width === 0 ? [hashOf(text)] : [])));
  const end = [...hashes].filter((hash) => hash >= start).sort((a, b) => a - b)[count];
  // As in Redis, the filters apply to a page, which can be empty although the iteration continues.
  const stride = optionAt('novalues') < 0 ? width : 1;
  const page = matching.filter((_, i) => {
    const hash = hashOf(textOf(matching[i - (i % stride)]));
    return hash >= start && hash < (end ?? Infinity);
  });
  return array([bulk(String(end ?? 0)), array(page)]);
}

export const SCAN_CORRECTIONS: Corrections = { scan, sscan: scan, hscan: scan, zscan: scan };
