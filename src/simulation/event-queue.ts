const INITIAL_CAPACITY = 256;

/**
 * A priority queue of payloads by (time, insertion order): a 4-ary heap on typed arrays. Determinism needs the second
 * key. Times are integer microseconds. A payload stays in its slot while the heap moves slot numbers, which spares the
 * garbage collector.
 */
export class EventQueue<T> {
  size = 0;
  /** By heap position. */
  #times = new Float64Array(0);
  /** By heap position; from `size` on, the free slots. */
  #slots = new Int32Array(0);
  /** By slot. */
  #positions = new Int32Array(0);
  #sequences = new Float64Array(0);
  readonly #payloads: (T | undefined)[] = [];
  #sequence = 0;

  /** Time of the earliest payload; infinity if the queue is empty. */
  get nextTime(): number {
    return this.size === 0 ? Infinity : this.#times[0]!;
  }

  /** Adds a payload and returns its slot, which is valid until the payload leaves the queue. */
  push(time: number, payload: T): number {
    if (this.size === this.#payloads.length) this.#grow();
    const hole = this.size++;
    const slot = this.#slots[hole]!;
    this.#payloads[slot] = payload;
    this.#sequences[slot] = this.#sequence++;
    this.#times[hole] = time;
    this.#siftUp(hole, hole);
    return slot;
  }

  /** Removes and returns the earliest payload; undefined if the queue is empty. */
  pop(): T | undefined {
    return this.size === 0 ? undefined : this.remove(this.#slots[0]!);
  }

  /** Removes and returns the payload in a slot. */
  remove(slot: number): T {
    const payload = this.#payloads[slot] as T;
    this.#payloads[slot] = undefined;
    const last = --this.size;
    const hole = this.#positions[slot]!;
    if (hole < last) this.#siftUp(this.#sinkToLeaf(hole), last);
    this.#slots[last] = slot;
    return payload;
  }

  /** All payloads, in no particular order. */
  payloads(): readonly T[] {
    return this.#payloads.filter((payload) => payload !== undefined);
  }

  /** Moves a hole down along the earliest children, and returns the leaf where it ends. */
  #sinkToLeaf(start: number): number {
    const times = this.#times;
    const slots = this.#slots;
    const positions = this.#positions;
    const sequences = this.#sequences;
    const size = this.size;
    let hole = start;
    for (let first = 4 * hole + 1; first < size; first = 4 * hole + 1) {
      const end = Math.min(first + 4, size);
      let least = first;
      let leastTime = times[first]!;
      for (let child = first + 1; child < end; child++) {
        const time = times[child]!;
        if (time > leastTime || (time === leastTime && sequences[slots[child]!]! > sequences[slots[least]!]!)) continue;
        least = child;
        leastTime = time;
      }
      times[hole] = leastTime;
      positions[(slots[hole] = slots[least]!)] = hole;
      hole = least;
    }
    return hole;
  }

  /** Puts the entry at position `from` into a hole at a leaf, or as far above it as it belongs. */
  #siftUp(leaf: number, from: number): void {
    const times = this.#times;
    const slots = this.#slots;
    const positions = this.#positions;
    const time = times[from]!;
    const slot = slots[from]!;
    let hole = leaf;
    while (hole > 0) {
      const parent = (hole - 1) >> 2;
      const above = times[parent]!;
      if (above < time || (above === time && this.#sequences[slots[parent]!]! < this.#sequences[slot]!)) break;
      times[hole] = above;
      positions[(slots[hole] = slots[parent]!)] = hole;
      hole = parent;
    }
    times[hole] = time;
    slots[hole] = slot;
    positions[slot] = hole;
  }

  #grow(): void {
    const capacity = Math.max(INITIAL_CAPACITY, this.size * 2);
    this.#times = copyInto(new Float64Array(capacity), this.#times);
    this.#sequences = copyInto(new Float64Array(capacity), this.#sequences);
    this.#positions = copyInto(new Int32Array(capacity), this.#positions);
    this.#slots = copyInto(new Int32Array(capacity), this.#slots);
    for (let slot = this.size; slot < capacity; slot++) {
      this.#slots[slot] = slot;
      this.#payloads.push(undefined);
    }
  }
}

function copyInto<Column extends Int32Array | Float64Array>(longer: Column, column: Column): Column {
  longer.set(column);
  return longer;
}
