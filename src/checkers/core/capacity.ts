/** Rounds `min`, a positive 32-bit integer, up to a power of two. */
export function powerOfTwoFrom(min: number): number {
  return min <= 1 ? 1 : 2 ** (32 - Math.clz32(min - 1));
}
