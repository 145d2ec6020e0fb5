import { identityOf } from '../../history/canonical.ts';
import { doubled } from '../../history/value-column.ts';

/**
 * The lists that reads returned, concatenated into one column. Millions of lists as objects would burden the garbage
 * collector. Equal elements have equal codes.
 */
export class ReadLists {
  /** A non-negative 31-bit integer is its own code. The element with code `-1 - i` is `#others[i]`. */
  readonly #codes: Int32Array;
  readonly #others: readonly unknown[];
  /** Start and length of each micro-operation's list; 0 for those that did not read a list. */
  readonly #start: Int32Array;
  readonly #length: Int32Array;

  constructor(codes: Int32Array, others: readonly unknown[], start: Int32Array, length: Int32Array) {
    this.#codes = codes;
    this.#others = others;
    this.#start = start;
    this.#length = length;
  }

  lengthOf(read: number): number {
    return this.#length[read]!;
  }

  elementAt(read: number, position: number): unknown {
    const code = this.#codes[this.#startOf(read) + position]!;
    return code >= 0 ? code : this.#others[-1 - code];
  }

  /** The last element of a read's list, which must not be empty. */
  lastElementOf(read: number): unknown {
    return this.elementAt(read, this.lengthOf(read) - 1);
  }

  /** The list that a micro-operation read, as values. Allocates; meant for messages. */
  listOf(read: number): readonly unknown[] {
    const list: unknown[] = [];
    for (let i = 0; i < this.lengthOf(read); i++) list.push(this.elementAt(read, i));
    return list;
  }

  /** Whether a read returned an element. */
  shows(read: number, element: unknown): boolean {
    const identity = identityOf(element);
    for (let i = 0; i < this.lengthOf(read); i++) if (identityOf(this.elementAt(read, i)) === identity) return true;
    return false;
  }

  /** Whether the list of `short` is a prefix of the list of `long`, which must be at least as long. */
  isPrefix(short: number, long: number): boolean {
    const codes = this.#codes;
    const start = this.#startOf(short);
    const offset = this.#startOf(long) - start;
    for (let i = start + this.lengthOf(short) - 1; i >= start; i--) if (codes[i] !== codes[i + offset]) return false;
    return true;
  }

  /** The first position at which the lists of two reads differ, or at which the shorter one ends. */
  firstDifference(a: number, b: number): number {
    const end = Math.min(this.lengthOf(a), this.lengthOf(b));
    let i = 0;
    while (i < end && this.#codes[this.#startOf(a) + i] === this.#codes[this.#startOf(b) + i]) i++;
    return i;
  }

  /** The lists of some micro-operations, which are renumbered from 0. */
  restrictedTo(ops: Int32Array): ReadLists {
    const start = ops.map((op) => this.#startOf(op));
    const length = ops.map((op) => this.lengthOf(op));
    return new ReadLists(this.#codes, this.#others, start, length);
  }

  #startOf(read: number): number {
    return this.#start[read]!;
  }
}

const MAX_CODE = 0x7fffffff;

/** Appends lists to the column. */
export class ReadListsBuilder {
  codes: Int32Array = new Int32Array(256);
  size = 0;
  readonly others: unknown[] = [];
  readonly #codeOf = new Map<unknown, number>();

  push(list: readonly unknown[]): void {
    while (this.size + list.length > this.codes.length) this.codes = doubled(this.codes);
    for (let i = 0; i < list.length; i++) this.codes[this.size + i] = this.#code(list[i]);
    this.size += list.length;
  }

  #code(element: unknown): number {
    if (typeof element === 'number' && Number.isInteger(element) && element >= 0 && element <= MAX_CODE) return element;
    const identity = identityOf(element);
    let code = this.#codeOf.get(identity);
    if (code === undefined) {
      code = -1 - this.others.length;
      this.others.push(element);
      this.#codeOf.set(identity, code);
    }
    return code;
  }
}
