const INITIAL_CAPACITY = 256;

/**
 * A priority queue ordered by time (in integer microseconds), with ties broken by insertion order to keep runs
 * deterministic. It is a 4-ary heap on typed arrays. Payloads stay in fixed slots and the heap moves only slot numbers,
 * which reduces garbage collection.
 */
export class EventQueue<T> {
  /** Number of entries in the heap, including a popped root. */
  #length = 0;
  /**
   * Whether the root has been popped but is still in the heap. Removal is deferred because most events schedule another
   * event that is due soon, which can take over the root with little sifting.
   */
  #isRootSpent = false;
  /** The due time at each heap position. */
  #times = new Float64Array(0);
  /** The slot at each heap position. The entries from `#length` onwards are the free slots. */
  #slots = new Int32Array(0);
  /** The heap position of each slot. */
  #positions = new Int32Array(0);
  #sequences = new Float64Array(0);
  readonly #payloads: (T | undefined)[] = [];
  #sequence = 0;

  get size(): number {
    return this.#isRootSpent ? this.#length - 1 : this.#length;
  }

  /** Time of the earliest payload; infinity if the queue is empty. */
  get nextTime(): number {
    this.#dropSpentRoot();
    return this.#length === 0 ? Infinity : this.#times[0]!;
  }

  /** Adds a payload and returns its slot, which is valid until the payload leaves the queue. */
  push(time: number, payload: T): number {
    if (this.#length === this.#payloads.length) this.#grow();
    const hole = this.#isRootSpent ? 0 : this.#length++;
    this.#isRootSpent = false;
    const slot = this.#slots[hole]!;
    this.#payloads[slot] = payload;
    this.#sequences[slot] = this.#sequence++;
    this.#times[hole] = time;
    this.#place(hole, hole);
    return slot;
  }

  /** Removes and returns the earliest payload; undefined if the queue is empty. */
  pop(): T | undefined {
    this.#dropSpentRoot();
    if (this.#length === 0) return undefined;
    this.#isRootSpent = true;
    return this.#take(this.#slots[0]!);
  }

  /** Removes and returns the payload in a slot. */
  remove(slot: number): T {
    const last = --this.#length;
    const hole = this.#positions[slot]!;
    if (hole < last) this.#place(hole, last);
    this.#slots[last] = slot;
    return this.#take(slot);
  }

  /** Removes and returns the matching payloads, the earliest first. */
  extract(matches: (payload: T) => boolean): readonly T[] {
    this.#dropSpentRoot();
    const timeOf = (slot: number): number => this.#times[this.#positions[slot]!]!;
    return [...this.#slots.subarray(0, this.#length)]
      .filter((slot) => matches(this.#payloads[slot]!))
      .sort((a, b) => timeOf(a) - timeOf(b))
      .map((slot) => this.remove(slot));
  }

  /** Makes all payloads due earlier by the same duration. */
  advance(micros: number): void {
    this.#times = this.#times.map((time) => time - micros);
  }

  /** All payloads, in no particular order. */
  payloads(): readonly T[] {
    return this.#payloads.filter((payload) => payload !== undefined);
  }

  #take(slot: number): T {
    const payload = this.#payloads[slot] as T;
    this.#payloads[slot] = undefined;
    return payload;
  }

  #dropSpentRoot(): void {
    if (this.#isRootSpent) this.remove(this.#slots[0]!);
    this.#isRootSpent = false;
  }

  /** Inserts the entry at position `from` into a hole, and sifts it up or down. */
  #place(start: number, from: number): void {
    const times = this.#times;
    const slots = this.#slots;
    const positions = this.#positions;
    const sequences = this.#sequences;
    const length = this.#length;
    const time = times[from]!;
    const slot = slots[from]!;
    let hole = start;
    for (let first = 4 * hole + 1; first < length; first = 4 * hole + 1) {
      const end = Math.min(first + 4, length);
      let min = first;
      let minTime = times[first]!;
      for (let child = first + 1; child < end; child++) {
        const due = times[child]!;
        if (due > minTime || (due === minTime && sequences[slots[child]!]! > sequences[slots[min]!]!)) continue;
        min = child;
        minTime = due;
      }
      if (time < minTime) break;
      times[hole] = minTime;
      positions[(slots[hole] = slots[min]!)] = hole;
      hole = min;
    }
    while (hole > 0) {
      const parent = (hole - 1) >> 2;
      const above = times[parent]!;
      if (above < time || (above === time && sequences[slots[parent]!]! < sequences[slot]!)) break;
      times[hole] = above;
      positions[(slots[hole] = slots[parent]!)] = hole;
      hole = parent;
    }
    times[hole] = time;
    slots[hole] = slot;
    positions[slot] = hole;
  }

  #grow(): void {
    const capacity = Math.max(INITIAL_CAPACITY, this.#length * 2);
    this.#times = copyInto(new Float64Array(capacity), this.#times);
    this.#sequences = copyInto(new Float64Array(capacity), this.#sequences);
    this.#positions = copyInto(new Int32Array(capacity), this.#positions);
    this.#slots = copyInto(new Int32Array(capacity), this.#slots);
    for (let slot = this.#length; slot < capacity; slot++) {
      this.#slots[slot] = slot;
      this.#payloads.push(undefined);
    }
  }
}

function copyInto<Column extends Int32Array | Float64Array>(longer: Column, column: Column): Column {
  longer.set(column);
  return longer;
}
