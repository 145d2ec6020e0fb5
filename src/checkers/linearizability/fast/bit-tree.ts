const LEVEL_BITS = 5;

/**
 * A set of bounded integers that can quickly find the next or previous member. The bottom level has one bit per
 * integer, and each higher level has one bit per 32-bit word of the level below.
 */
export class BitTree {
  readonly #levels: Int32Array[] = [];

  constructor(bound: number) {
    let size = bound;
    do {
      size = (size + 31) >>> LEVEL_BITS;
      this.#levels.push(new Int32Array(size));
    } while (size > 1);
  }

  add(item: number): void {
    let position = item;
    for (const level of this.#levels) {
      level[position >>> LEVEL_BITS]! |= 1 << (position & 31);
      position >>>= LEVEL_BITS;
    }
  }

  remove(item: number): void {
    let position = item;
    for (const level of this.#levels) {
      level[position >>> LEVEL_BITS]! &= ~(1 << (position & 31));
      if (level[position >>> LEVEL_BITS] !== 0) return;
      position >>>= LEVEL_BITS;
    }
  }

  /** The smallest member that is at least `from`, or -1. */
  next(from: number): number {
    let position = from;
    for (let depth = 0; depth < this.#levels.length; depth++) {
      const level = this.#levels[depth]!;
      const word = position >>> LEVEL_BITS;
      if (word >= level.length) return -1;
      const bits = level[word]! & (-1 << (position & 31));
      if (bits !== 0) return this.#first((word << LEVEL_BITS) | lowestBit(bits), depth);
      position = word + 1;
    }
    return -1;
  }

  /** The largest member that is at most `from`, or -1. */
  previous(from: number): number {
    let position = from;
    for (let depth = 0; depth < this.#levels.length; depth++) {
      if (position < 0) return -1;
      const word = position >>> LEVEL_BITS;
      const bits = this.#wordAt(depth, word) & (-1 >>> (31 - (position & 31)));
      if (bits !== 0) return this.#last((word << LEVEL_BITS) | highestBit(bits), depth);
      position = word - 1;
    }
    return -1;
  }

  #wordAt(depth: number, word: number): number {
    return this.#levels[depth]![word]!;
  }

  #first(position: number, depth: number): number {
    let at = position;
    for (let level = depth - 1; level >= 0; level--) at = (at << LEVEL_BITS) | lowestBit(this.#wordAt(level, at));
    return at;
  }

  #last(position: number, depth: number): number {
    let at = position;
    for (let level = depth - 1; level >= 0; level--) at = (at << LEVEL_BITS) | highestBit(this.#wordAt(level, at));
    return at;
  }
}

function lowestBit(bits: number): number {
  return 31 - Math.clz32(bits & -bits);
}

function highestBit(bits: number): number {
  return 31 - Math.clz32(bits);
}
