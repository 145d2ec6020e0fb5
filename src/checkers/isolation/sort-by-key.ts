/** One value for each read or write. The values of key k are at `start[k] .. start[k + 1] - 1`. */
export interface ByKey {
  readonly start: Int32Array;
  readonly values: Int32Array;
}

/**
 * Sorts reads or writes by key, and within a key by the given order of their transactions (counting sort).
 *
 * @param order must contain every transaction that has an access
 * @param accessStart the accesses of transaction t are `accessStart[t] .. accessStart[t + 1] - 1`
 * @param keys the key of each access; accesses with a negative key are omitted
 */
export function sortByKey(
  order: Int32Array,
  accessStart: Int32Array,
  keys: Int32Array,
  keyCount: number,
  valueOf: (transaction: number, access: number) => number,
): ByKey {
  const start = new Int32Array(keyCount + 1);
  for (let access = 0; access < keys.length; access++) if (keys[access]! >= 0) start[keys[access]! + 1]!++;
  for (let key = 0; key < keyCount; key++) start[key + 1]! += start[key]!;
  const next = start.slice();
  const values = new Int32Array(start[keyCount]!);
  for (let i = 0; i < order.length; i++) {
    const t = order[i]!;
    for (let access = accessStart[t]!; access < accessStart[t + 1]!; access++)
      if (keys[access]! >= 0) values[next[keys[access]!]!++] = valueOf(t, access);
  }
  return { start, values };
}
