/**
 * The partition point of a range: its first index for which `isBefore` is false, or `high` if there is none. `isBefore`
 * must be true for all indices before that point and false from there on, like `sorted[index] < wanted`.
 */
export function partitionPoint(low: number, high: number, isBefore: (index: number) => boolean): number {
  let first = low;
  let last = high;
  while (first < last) {
    const middle = (first + last) >>> 1;
    if (isBefore(middle)) first = middle + 1;
    else last = middle;
  }
  return first;
}
