/** The smallest power of two that is not less than `least`, a positive 32-bit integer. */
export function powerOfTwoFrom(min: number): number {
  return min <= 1 ? 1 : 2 ** (32 - Math.clz32(min - 1));
}
