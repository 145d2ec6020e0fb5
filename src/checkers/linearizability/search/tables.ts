/**
 * Assigns consecutive ids, starting at 0, to tuples of `width` integers. Uses an open-addressing hash table over a flat
 * array, to avoid allocating an object per entry.
 */
export class TupleTable {
  readonly width: number;
  /** Tuple `id` is at `id * width`. */
  arena: Int32Array;
  count = 0;
  #slots: Int32Array;
  #mask: number;

  constructor(width: number) {
    this.width = width;
    this.arena = new Int32Array(width * 16);
    this.#slots = new Int32Array(32).fill(-1);
    this.#mask = 31;
  }

  get bytes(): number {
    const arena = bytesHeld(this.arena, this.count, this.arena.length / this.width);
    return arena + bytesHeld(this.#slots, this.count, this.#slots.length / 2);
  }

  fieldOf(id: number, field: number): number {
    return this.arena[id * this.width + field]!;
  }

  /** Returns a tuple's id. If the tuple is new, it is added and `count` increases. */
  idOf(tuple: ArrayLike<number>): number {
    const { width, arena } = this;
    let slot = this.#hash(tuple, 0) & this.#mask;
    for (;;) {
      const id = this.#slots[slot]!;
      if (id < 0) break;
      const base = id * width;
      let i = 0;
      while (i < width && arena[base + i] === tuple[i]) i++;
      if (i === width) return id;
      slot = (slot + 1) & this.#mask;
    }
    return this.#add(tuple, slot);
  }

  #add(tuple: ArrayLike<number>, slot: number): number {
    const id = this.count++;
    const base = id * this.width;
    if (base + this.width > this.arena.length) {
      const arena = new Int32Array(this.arena.length * 2);
      arena.set(this.arena);
      this.arena = arena;
    }
    for (let i = 0; i < this.width; i++) this.arena[base + i] = tuple[i]!;
    this.#slots[slot] = id;
    if (this.count * 2 > this.#mask) this.#rehash();
    return id;
  }

  #rehash(): void {
    this.#slots = new Int32Array(this.#slots.length * 2).fill(-1);
    this.#mask = this.#slots.length - 1;
    for (let id = 0; id < this.count; id++) {
      let slot = this.#hash(this.arena, id * this.width) & this.#mask;
      while (this.#slots[slot] !== -1) slot = (slot + 1) & this.#mask;
      this.#slots[slot] = id;
    }
  }

  #hash(tuple: ArrayLike<number>, base: number): number {
    let hash = 0x9e3779b9;
    for (let i = 0; i < this.width; i++) hash = mixHash(hash, tuple[base + i]!);
    return finishHash(hash);
  }
}

/** Folds an integer into a hash (a round of MurmurHash3). */
export function mixHash(hash: number, value: number): number {
  const k = Math.imul(value, 0xcc9e2d51);
  const h = hash ^ Math.imul((k << 15) | (k >>> 17), 0x1b873593);
  return (Math.imul((h << 13) | (h >>> 19), 5) + 0xe6546b64) | 0;
}

/** Spreads the entropy of a hash over all its bits (the finalizer of MurmurHash3). */
export function finishHash(hash: number): number {
  let h = hash;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/** The result of `PairMemo.get` for an unknown pair. */
export const UNTRIED = -0x8000_0000;

/** A map from pairs of non-negative integers to integers. */
export class PairMemo {
  #entries = new Int32Array(3 * 64).fill(UNTRIED);
  #count = 0;

  get bytes(): number {
    return bytesHeld(this.#entries, this.#count, this.#entries.length / 6);
  }

  get(a: number, b: number): number {
    const entries = this.#entries;
    const limit = entries.length / 3 - 1;
    let base = (finishHash(mixHash(a, b)) & limit) * 3;
    while (entries[base] !== UNTRIED) {
      if (entries[base] === a && entries[base + 1] === b) return entries[base + 2]!;
      base = base === limit * 3 ? 0 : base + 3;
    }
    return UNTRIED;
  }

  /** Stores a value for a pair, which must not be in the map yet. */
  set(a: number, b: number, value: number): void {
    this.#count++;
    if (this.#count * 2 > this.#entries.length / 3) this.#grow();
    this.#place(a, b, value);
  }

  #grow(): void {
    const old = this.#entries;
    this.#entries = new Int32Array(old.length * 2).fill(UNTRIED);
    for (let base = 0; base < old.length; base += 3)
      if (old[base] !== UNTRIED) this.#place(old[base]!, old[base + 1]!, old[base + 2]!);
  }

  #place(a: number, b: number, value: number): void {
    const limit = this.#entries.length / 3 - 1;
    let base = (finishHash(mixHash(a, b)) & limit) * 3;
    while (this.#entries[base] !== UNTRIED) base = base === limit * 3 ? 0 : base + 3;
    this.#entries[base] = a;
    this.#entries[base + 1] = b;
    this.#entries[base + 2] = value;
  }
}

/** The number of entries that may be added before the budget is checked again. */
const MARGIN = 256;

/**
 * The memory to budget for an array that doubles when it is full. A nearly full array counts triple, because the old
 * and new arrays both exist while it grows.
 */
export function bytesHeld(array: { readonly byteLength: number }, entries: number, capacity: number): number {
  return entries + MARGIN > capacity ? 3 * array.byteLength : array.byteLength;
}
