import type { Random } from './random.ts';

/** The n-th item has this weight divided by n. Divisible by 1 to 16, to keep weights integers. */
const SCALE = 720_720;

/**
 * Picks an item with a probability proportional to 1/n for the n-th: keys as users access them (Zipf's law with
 * exponent 1, as in YCSB's skewed workloads).
 *
 * @throws RangeError if there are no items
 */
export function zipf<T>(random: Random, from: readonly T[]): T {
  const weights = from.map((_, i) => Math.floor(SCALE / (i + 1)));
  let left = random.below(weights.reduce((sum, weight) => sum + weight, 0));
  for (const [i, item] of from.entries()) {
    const weight = weights[i] ?? 0;
    if (left < weight) return item;
    left -= weight;
  }
  throw new RangeError('cannot pick from an empty list');
}
