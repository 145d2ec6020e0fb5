import type { Random } from './random.ts';

/** An option with its weight, relative to the sum of all weights. */
export type Share<T> = readonly [share: number, make: () => T];

/**
 * Picks one of several weighted options at random (Jepsen's `mix` with weights).
 *
 * @throws RangeError if there are no options
 */
export function mix<T>(random: Random, shares: readonly Share<T>[]): T {
  let left = random.below(shares.reduce((sum, [share]) => sum + share, 0));
  for (const [share, make] of shares) {
    if (left < share) return make();
    left -= share;
  }
  throw new RangeError('cannot mix an empty list of generators');
}
