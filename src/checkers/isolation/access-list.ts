import { doubled } from '../../history/value-column.ts';

/**
 * The keys of reads, or of writes, grouped by the transaction that owns them. Accesses are numbered from 0, and those
 * of an owner are `startOf(owner) .. endOf(owner) - 1`. To fill the list, `add` each owner's accesses and `close` it.
 */
export class AccessList {
  size = 0;
  /** The key of each access, followed by spare capacity. */
  keys: Int32Array;
  readonly #start: Int32Array;
  /** Built on demand, because the weak levels don't need it. */
  #owners: Int32Array | undefined;

  constructor(ownerCount: number, expectedSize: number) {
    this.keys = new Int32Array(Math.max(expectedSize, 1));
    this.#start = new Int32Array(ownerCount + 1);
  }

  /** @returns the number of the new access */
  add(key: number): number {
    if (this.size === this.keys.length) this.keys = doubled(this.keys);
    this.keys[this.size] = key;
    return this.size++;
  }

  close(owner: number): void {
    this.#start[owner + 1] = this.size;
  }

  startOf(owner: number): number {
    return this.#start[owner]!;
  }

  endOf(owner: number): number {
    return this.startOf(owner + 1);
  }

  countOf(owner: number): number {
    return this.endOf(owner) - this.startOf(owner);
  }

  keyOf(access: number): number {
    return this.keys[access]!;
  }

  /** The list must be complete. */
  ownerOf(access: number): number {
    return (this.#owners ??= this.#findOwners())[access]!;
  }

  #findOwners(): Int32Array {
    const owners = new Int32Array(this.size);
    for (let access = 0, owner = 0; access < this.size; access++) {
      while (this.endOf(owner) <= access) owner++;
      owners[access] = owner;
    }
    return owners;
  }
}

/** One value for each read or write. The values of a key are at `startOf(key) .. endOf(key) - 1`. */
export class ByKey {
  readonly values: Int32Array;
  readonly #start: Int32Array;
  readonly #next: Int32Array;

  /** Reserves a place for each of the first `size` accesses, except those with a negative key. */
  constructor(accesses: Pick<AccessList, 'keyOf'>, size: number, keyCount: number) {
    const start = (this.#start = new Int32Array(keyCount + 1));
    for (let access = 0; access < size; access++) {
      const key = accesses.keyOf(access);
      if (key >= 0) start[key + 1]!++;
    }
    for (let key = 0; key < keyCount; key++) start[key + 1]! += this.startOf(key);
    this.#next = start.slice();
    this.values = new Int32Array(this.startOf(keyCount));
  }

  /** Fills the next place of a key. */
  add(key: number, value: number): void {
    this.values[this.#next[key]!++] = value;
  }

  startOf(key: number): number {
    return this.#start[key]!;
  }

  endOf(key: number): number {
    return this.startOf(key + 1);
  }

  valuesOf(key: number): Int32Array {
    return this.values.subarray(this.startOf(key), this.endOf(key));
  }
}

/**
 * Sorts reads or writes by key, and within a key by the given order of their transactions (counting sort).
 *
 * @param order must contain every transaction that has an access
 * @param accesses those with a negative key are omitted
 */
export function sortByKey(
  order: Int32Array,
  accesses: AccessList,
  keyCount: number,
  valueOf: (transaction: number, access: number) => number,
): ByKey {
  const sorted = new ByKey(accesses, accesses.size, keyCount);
  for (let i = 0; i < order.length; i++) {
    const t = order[i]!;
    for (let access = accesses.startOf(t), end = accesses.endOf(t); access < end; access++) {
      const key = accesses.keyOf(access);
      if (key >= 0) sorted.add(key, valueOf(t, access));
    }
  }
  return sorted;
}
