import { INITIAL } from '../dependencies.ts';
import { Increment } from '../key-value/values.ts';
import type { Accesses } from './accesses.ts';

/** The single copy of the data on which the search replays transactions. A version is a write or INITIAL. */
export class Store {
  /** The current version of each key. */
  readonly current: Int32Array;
  /** For each committed write, the version that it replaced. */
  readonly previous: Int32Array;
  /**
   * For each increment that has begun, `found` is the version that it read, and `#origin` is the most recent version
   * that was not an increment.
   */
  readonly found: Int32Array;
  readonly #origin: Int32Array;
  readonly #values: unknown[];
  readonly #accesses: Accesses;

  constructor(accesses: Accesses) {
    const { writer, values, dependencies } = accesses;
    this.#accesses = accesses;
    this.current = new Int32Array(dependencies.transactions.keys.length).fill(INITIAL);
    this.previous = new Int32Array(writer.length);
    this.#values = values?.written.slice() ?? [];
    this.found = new Int32Array(this.#values.length);
    this.#origin = new Int32Array(this.#values.length);
  }

  /** The value of a version. Undefined after an increment of anything but an integer. */
  valueOf(version: number, key: number): unknown {
    return version === INITIAL ? this.#accesses.dependencies.transactions.initial[key] : this.#values[version];
  }

  incrementOf(version: number): Increment | undefined {
    const written = version === INITIAL ? undefined : this.#accesses.values?.written[version];
    return written instanceof Increment ? written : undefined;
  }

  /** The version that a series of increments started from. */
  originOf(version: number): number {
    return this.incrementOf(version) === undefined ? version : this.#origin[version]!;
  }

  /** Computes the results of a member's increments. */
  begin(member: number): void {
    const { writeStart, writeKey, values } = this.#accesses;
    if (values === undefined) return;
    for (let write = writeStart[member]!; write < writeStart[member + 1]!; write++) {
      const increment = this.incrementOf(write);
      if (increment === undefined) continue;
      const found = (this.found[write] = this.current[writeKey[write]!]!);
      this.#origin[write] = this.originOf(found);
      this.#values[write] = increment.appliedTo(this.valueOf(found, writeKey[write]!));
    }
  }

  commit(member: number): void {
    const { writeStart, writeKey } = this.#accesses;
    for (let write = writeStart[member]!; write < writeStart[member + 1]!; write++) {
      this.previous[write] = this.current[writeKey[write]!]!;
      this.current[writeKey[write]!] = write;
    }
  }

  /** Undoes the last commit. */
  rollBack(member: number): void {
    const { writeStart, writeKey } = this.#accesses;
    for (let write = writeStart[member]!; write < writeStart[member + 1]!; write++)
      this.current[writeKey[write]!] = this.previous[write]!;
  }
}
