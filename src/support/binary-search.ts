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

/** `partitionPoint` for ascending integers, without a closure: the first index whose entry is at least `wanted`. */
export function firstAtLeast(sorted: Int32Array, low: number, high: number, wanted: number): number {
  let first = low;
  let last = high;
  while (first < last) {
    const middle = (first + last) >>> 1;
    if (sorted[middle]! < wanted) first = middle + 1;
    else last = middle;
  }
  return first;
}
