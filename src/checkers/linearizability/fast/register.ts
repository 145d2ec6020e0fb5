import { canonicalText } from '../../../history/canonical.ts';
import { type CallTable, LocalNumbers, NONE, type ValueNumbers } from '../call-table.ts';
import { sortedRows } from '../sorted-rows.ts';
import { ChainBuilder, orderBlocks } from './blocks.ts';
import { type FastOutcome, type FastViolation, inapplicable } from './fast-checker.ts';
import { findReplacedReads } from './replaced-reads.ts';

/** Positions in `operations` of the register specs; the third one is `cas`. */
const READ = 0;
const WRITE = 1;

/**
 * Checks the linearizability of a register with `read`, `write` and `cas` in O(n log n), provided that no value is
 * written twice.
 *
 * In any linearization, a write is directly followed by the reads of its value, and then by the `cas` that replaced the
 * value, if any. These calls form a block, and `orderBlocks` orders the blocks. A write with an unknown outcome counts
 * only if its value was read or replaced. This extends Gibbons and Korach, "Testing shared memories" (1997), with
 * compare-and-set and unknown outcomes.
 *
 *     client 0   |─ write 1 ─|                       |─ read 1 ─|
 *     client 1          |─────── write 2 ───────|
 *     client 2                    |─ read 2 ─|
 *
 * The block of 1 must come first, since write 1 returned before read 2 began. It must also come last, since read 2
 * returned before read 1 began. So read 1 is stale. Without read 2, the order would be write 2, write 1, read 1.
 *
 * @param swap the position of a write that returns the old value. It counts as a `cas`, or without a result as a write.
 */
export function checkRegister(
  calls: CallTable,
  values: ValueNumbers,
  initial: unknown,
  swap: number = NONE,
): FastOutcome {
  const register = new RegisterCheck(calls, values, values.idOf(initial), swap);
  return register.check();
}

class RegisterCheck {
  readonly #calls: CallTable;
  readonly #values: ValueNumbers;
  readonly #numbers: LocalNumbers;
  // Indexed by the local number of a value; 0 is the initial value.
  readonly #writer: Int32Array;
  readonly #next: Int32Array;
  readonly #needed: Uint8Array;
  readonly #reads: Int32Array;
  // Indexed by row.
  readonly #nextRead: Int32Array;
  readonly #value: Int32Array;
  readonly #old: Int32Array;

  constructor(calls: CallTable, values: ValueNumbers, initial: number, swap: number) {
    this.#calls = calls;
    this.#values = values;
    this.#numbers = new LocalNumbers(2 * calls.length + 1, values.count);
    this.#numbers.of(initial);
    this.#value = new Int32Array(calls.length);
    this.#old = new Int32Array(calls.length).fill(NONE);
    this.#nextRead = new Int32Array(calls.length);
    this.#number(swap);
    const { count } = this.#numbers;
    this.#writer = new Int32Array(count).fill(NONE);
    this.#next = new Int32Array(count).fill(NONE);
    this.#needed = new Uint8Array(count);
    this.#reads = new Int32Array(count).fill(NONE);
  }

  check(): FastOutcome {
    return this.#collect() ?? this.#need();
  }

  #isRead(row: number): boolean {
    return this.#calls.operationOf(row) === READ;
  }

  /** The value that a call wrote or read; NONE for a read that never returned. */
  #valueOf(row: number): number {
    return this.#value[row]!;
  }

  /** The value that a `cas` expected; NONE for other calls. */
  #expectedBy(row: number): number {
    return this.#old[row]!;
  }

  /** The row that wrote a value, or NONE. */
  #writerOf(value: number): number {
    return this.#writer[value]!;
  }

  /** The value that a `cas` replaced with this one, or NONE. */
  #predecessorOf(value: number): number {
    const writer = this.#writerOf(value);
    return writer === NONE ? NONE : this.#expectedBy(writer);
  }

  /** The value with which a `cas` replaced this one, or NONE. */
  #successorOf(value: number): number {
    return this.#next[value]!;
  }

  /** The reads of a value form a linked list in invocation order, which ends with NONE. */
  #firstReadOf(value: number): number {
    return this.#reads[value]!;
  }

  #readAfter(read: number): number {
    return this.#nextRead[read]!;
  }

  #number(swap: number): void {
    const calls = this.#calls;
    for (let row = 0; row < calls.length; row++) {
      if (this.#isRead(row)) this.#value[row] = calls.hasReturned(row) ? this.#numbers.of(calls.resultOf(row)) : NONE;
      else if (calls.operationOf(row) === WRITE) this.#value[row] = this.#numbers.of(calls.argumentOf(row));
      else if (calls.operationOf(row) === swap) {
        if (calls.hasReturned(row)) this.#old[row] = this.#numbers.of(calls.resultOf(row));
        this.#value[row] = this.#numbers.of(calls.argumentOf(row));
      } else {
        this.#old[row] = this.#numbers.of(this.#values.firstOf(calls.argumentOf(row)));
        this.#value[row] = this.#numbers.of(this.#values.secondOf(calls.argumentOf(row)));
      }
    }
  }

  /** Records the writer and the readers of each value. */
  #collect(): FastOutcome | undefined {
    const calls = this.#calls;
    for (let row = calls.length - 1; row >= 0; row--) {
      const value = this.#valueOf(row);
      if (value === NONE) continue;
      if (this.#isRead(row)) {
        this.#nextRead[row] = this.#firstReadOf(value);
        this.#reads[value] = row;
        continue;
      }
      if (this.#writerOf(value) !== NONE || value === 0) return writtenTwice(this.#show(value), value === 0);
      this.#writer[value] = row;
    }
    return undefined;
  }

  /** Finds the values that were certainly in the register; the others do not matter. */
  #need(): FastOutcome {
    const calls = this.#calls;
    const needed = this.#needed;
    needed[0] = 1;
    for (let row = 0; row < calls.length; row++) {
      if (!calls.hasReturned(row)) continue;
      needed[this.#valueOf(row)] = 1;
      if (this.#expectedBy(row) !== NONE) needed[this.#expectedBy(row)] = 1;
    }
    let unwritten = NONE;
    for (let value = 1; value < needed.length; value++) {
      if (needed[value] === 0) continue;
      // If a `cas` wrote this value, the value that it replaced was in the register too. Follow the chain of `cas`
      // calls back until it reaches a value that is already marked.
      let last = value;
      for (;;) {
        const old = this.#predecessorOf(last);
        if (old === NONE || needed[old] === 1) break;
        needed[old] = 1;
        last = old;
      }
      if (last !== 0 && this.#writerOf(last) === NONE) unwritten = last;
    }
    return this.#link() ?? (unwritten === NONE ? this.#order() : this.#unwritten(unwritten));
  }

  #unwritten(value: number): FastOutcome {
    const calls = this.#calls;
    const isThinAir = (row: number): boolean =>
      calls.hasReturned(row) &&
      this.#isRead(row) &&
      this.#valueOf(row) !== 0 &&
      this.#writerOf(this.#valueOf(row)) === NONE;
    const rows = [...sortedRows(calls.ret)].filter(isThinAir);
    const [first] = rows;
    if (first !== undefined)
      return { ...this.#violation('thin-air-read', [this.#valueOf(first)], [first]), alike: { rows } };
    const cas = this.#old.findIndex((old, row) => old === value && this.#isKept(row));
    return this.#violation('thin-air-read', [value, this.#valueOf(cas)], []);
  }

  #isKept(row: number): boolean {
    return this.#calls.hasReturned(row) || this.#needed[this.#valueOf(row)] === 1;
  }

  /** Links each value to the one that replaced it by `cas`. */
  #link(): FastOutcome | undefined {
    for (let row = 0; row < this.#calls.length; row++) {
      const old = this.#expectedBy(row);
      if (old === NONE || !this.#isKept(row)) continue;
      const rival = this.#successorOf(old);
      if (rival !== NONE) {
        return this.#violation('lost-update', [old, rival, this.#valueOf(row)], []);
      }
      this.#next[old] = this.#valueOf(row);
    }
    return undefined;
  }

  #order(): FastOutcome {
    const chains = new ChainBuilder(this.#calls, this.#numbers.count);
    const firstValues = new Int32Array(this.#numbers.count);
    let linked = 0;
    let needed = 0;
    for (let value = 0; value < this.#numbers.count; value++) {
      if (this.#needed[value] === 0) continue;
      needed++;
      if (this.#predecessorOf(value) !== NONE) continue;
      firstValues[chains.begin()] = value;
      for (let link = value; link !== NONE; link = this.#successorOf(link)) {
        linked++;
        const broken = this.#addValue(chains, link);
        if (broken !== undefined) return this.#staleRead() ?? this.#broken(broken);
      }
    }
    if (linked < needed) return this.#cycle();
    const blocks = chains.finish();
    const ordered = orderBlocks(blocks);
    if ('conflict' in ordered)
      return (
        this.#staleRead() ??
        this.#contradiction(
          'stale-read',
          ordered.conflict.map((block) => chains.extremesOf(block)),
        )
      );
    return { kind: 'linearizable', order: this.#emit(ordered.order, firstValues) };
  }

  /** Reports the earliest stale read, since it is closest to the cause, and lists all stale reads as occurrences. */
  #staleRead(): FastOutcome | undefined {
    const stale = findReplacedReads(this.#calls, {
      valueCount: this.#numbers.count,
      valueOf: (row) => this.#valueOf(row),
      writerOf: (value) => this.#writerOf(value),
      isRead: (row) => this.#isRead(row),
    });
    if (stale === undefined) return undefined;
    const { rows, first, newer, proof } = stale;
    return { ...this.#violation('stale-read', [this.#valueOf(first), newer], [first, ...proof]), alike: { rows } };
  }

  /** Adds the write of a value and its reads to the chain. Returns two rows that contradict the chain's order, if any. */
  #addValue(chains: ChainBuilder, value: number): readonly [number, number] | undefined {
    const writer = this.#writerOf(value);
    let broken = writer === NONE ? chains.addInitial() : chains.add(writer);
    chains.endGroup();
    for (let row = this.#firstReadOf(value); row !== NONE; row = this.#readAfter(row)) broken ??= chains.add(row);
    chains.endGroup();
    return broken;
  }

  /** Reports two calls in a chain where the later one returned before the earlier one was invoked. */
  #broken(pair: readonly [number, number]): FastOutcome {
    const isEarlierRead = this.#isRead(pair[0]);
    return this.#contradiction(isEarlierRead ? 'stale-read' : 'future-read', [pair]);
  }

  #emit(blocks: Int32Array, chainValues: Int32Array): Int32Array {
    // Reuses the per-row values array, which is no longer needed, for the result.
    const order = this.#value;
    let count = 0;
    for (const block of blocks)
      for (let value = chainValues[block]!; value !== NONE; value = this.#successorOf(value)) {
        if (this.#writerOf(value) !== NONE) order[count++] = this.#writerOf(value);
        for (let row = this.#firstReadOf(value); row !== NONE; row = this.#readAfter(row)) order[count++] = row;
      }
    return order.subarray(0, count);
  }

  /**
   * Builds the violation proved by pairs of rows. Each pair is in one chain, and the values between them are included.
   */
  #contradiction(anomaly: string, pairs: readonly (readonly [number, number])[]): FastOutcome {
    const rows = pairs.flat().filter((row) => row !== NONE);
    const reads = rows.filter((row) => this.#isRead(row));
    // NONE stands for the initial value, which no call wrote.
    const valueOf = (row: number): number => (row === NONE ? 0 : this.#valueOf(row));
    const values = pairs.flatMap(([a, b]) => this.#between(valueOf(a), valueOf(b)));
    return this.#violation(reads.length === 0 ? 'non-linearizable' : anomaly, values, reads);
  }

  #violation(anomaly: string, wrong: readonly number[], reads: readonly number[]): FastViolation {
    const values = new Set(wrong);
    const witnesses = new Set(reads);
    for (const value of values) this.#addWitness(value, values, witnesses);
    const numbers = [...values].map((value) => this.#numbers.globalOf(value));
    return { kind: 'violation', anomaly, values: numbers, reads: [...witnesses] };
  }

  /** Adds the read or `cas` that proves that a write of unknown outcome took effect. */
  #addWitness(value: number, values: Set<number>, reads: Set<number>): void {
    const writer = this.#writerOf(value);
    if (writer === NONE || this.#calls.hasReturned(writer)) return;
    if (this.#firstReadOf(value) !== NONE) reads.add(this.#firstReadOf(value));
    else values.add(this.#successorOf(value));
  }

  /** Two values of a chain and those between them. */
  #between(a: number, b: number): readonly number[] {
    return a === b ? [a] : (this.#path(a, b) ?? this.#path(b, a) ?? [a, b]);
  }

  #path(from: number, to: number): readonly number[] | undefined {
    const path: number[] = [];
    for (let value = from; value !== NONE; value = this.#successorOf(value)) {
      path.push(value);
      if (value === to) return path;
    }
    return undefined;
  }

  /** Values that replaced each other in a cycle, so that no `cas` can be the first. */
  #cycle(): FastOutcome {
    const inChain = new Uint8Array(this.#numbers.count);
    for (let value = 0; value < inChain.length; value++) {
      if (this.#needed[value] === 0 || this.#predecessorOf(value) !== NONE) continue;
      for (let link = value; link !== NONE; link = this.#successorOf(link)) inChain[link] = 1;
    }
    const start = inChain.findIndex((isIn, value) => isIn === 0 && this.#needed[value] === 1);
    const values = [start];
    for (let value = this.#successorOf(start); value !== start; value = this.#successorOf(value)) values.push(value);
    return this.#violation('thin-air-read', values, []);
  }

  #show(value: number): unknown {
    return this.#values.valueOf(this.#numbers.globalOf(value));
  }
}

function writtenTwice(value: unknown, isInitial: boolean): FastOutcome {
  const text = canonicalText(value);
  return inapplicable(isInitial ? `the initial value ${text} is written` : `value ${text} is written twice`);
}
