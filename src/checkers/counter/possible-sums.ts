/** The integers from one to another, inclusive. */
type Range = readonly [from: bigint, to: bigint];

/**
 * Caps the number of ranges, which grows exponentially in the worst case. Tests use small amounts, which need only a
 * few ranges.
 */
const MAX_RANGES = 4_096;

/**
 * The sums of all subsets of the amounts, as ascending disjoint ranges. If that takes more than `MAX_RANGES`, the result
 * also contains integers that are not sums, so it never rules out a possible one.
 */
export function possibleSums(amounts: readonly bigint[]): readonly Range[] {
  let ranges: readonly Range[] = [[0n, 0n]];
  for (const amount of amounts) {
    ranges = merge([...ranges, ...ranges.map(([from, to]): Range => [from + amount, to + amount])]);
    if (ranges.length > MAX_RANGES) ranges = [[ranges[0]![0], ranges.at(-1)![1]]];
  }
  return ranges;
}

function merge(ranges: readonly Range[]): readonly Range[] {
  const merged: Range[] = [];
  for (const [from, to] of ranges.toSorted(([a], [b]) => Number(a - b))) {
    const last = merged.at(-1);
    if (last === undefined || from > last[1] + 1n) merged.push([from, to]);
    else if (to > last[1]) merged[merged.length - 1] = [last[0], to];
  }
  return merged;
}
