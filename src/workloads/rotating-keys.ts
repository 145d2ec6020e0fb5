import type { Random } from './random.ts';

export interface KeyOptions {
  /** The number of keys in use at a time. */
  readonly keyCount?: number;
  /** All keys are replaced with fresh ones once any key has been written this many times. */
  readonly maxWritesPerKey?: number;
}

/** Integer keys from 0 that are replaced together after some writes, so that values and searches stay short. */
export class RotatingKeys {
  readonly #count: number;
  readonly #maxWritesPerKey: number;
  readonly #maxWrites: number;
  readonly #writesByKey = new Map<number, number>();
  #writes = 0;
  #generation = 0;

  /** @param maxWrites the limit for all keys of a generation together */
  constructor(count: number, maxWritesPerKey: number = Infinity, maxWrites: number = Infinity) {
    this.#count = count;
    this.#maxWritesPerKey = maxWritesPerKey;
    this.#maxWrites = maxWrites;
  }

  /** The number of times that the keys were replaced. */
  get generation(): number {
    return this.#generation;
  }

  active(): readonly number[] {
    return Array.from({ length: this.#count }, (_, i) => this.#generation * this.#count + i);
  }

  /** The active keys and all earlier ones. */
  all(): readonly number[] {
    return Array.from({ length: (this.#generation + 1) * this.#count }, (_, key) => key);
  }

  pick(random: Random): number {
    return this.#generation * this.#count + random.below(this.#count);
  }

  countWrite(key: number): void {
    const writes = (this.#writesByKey.get(key) ?? 0) + 1;
    this.#writesByKey.set(key, writes);
    if (++this.#writes < this.#maxWrites && writes < this.#maxWritesPerKey) return;
    this.#writesByKey.clear();
    this.#writes = 0;
    this.#generation++;
  }
}
