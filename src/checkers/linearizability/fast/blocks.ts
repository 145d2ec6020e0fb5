// Orders blocks by real time, or finds two blocks that must each precede the other. A block is a set of calls that stay
// together in every linearization, such as a write and the reads of its value. Block A must precede B if and only if
// A's first return comes before B's last invocation. This generalises the zones of Gibbons and Korach, "Testing shared
// memories" (1997).
//
//     block A   |─ write 1 ─|                 |─ read 1 ─|
//                           └─ forward zone ──┘
//     block B                 |─ write 2 ─|
//
// A must precede B because of write 1, and B must precede A because of read 1, so they conflict. Had write 2 returned
// after read 1 began, B would go right after A.
//
// Checking pairs is enough. If the shortest cycle had three or more blocks, no block in it would precede the block two
// steps ahead. The first returns would then have to change in the same direction all the way around the cycle, which is
// impossible.
import { firstAtLeast } from '../../../support/binary-search.ts';
import { type CallTable, NEVER, NONE } from '../call-table.ts';
import { rowsSortedBy, rowsWhere, sortedRows } from '../sorted-rows.ts';

/** The first return and the last invocation in each block. Times start at 0. */
export class Blocks {
  readonly count: number;
  readonly #firstReturns: Int32Array;
  readonly #lastInvocations: Int32Array;

  constructor(firstReturns: Int32Array, lastInvocations: Int32Array) {
    this.count = firstReturns.length;
    this.#firstReturns = firstReturns;
    this.#lastInvocations = lastInvocations;
  }

  firstReturnOf(block: number): number {
    return this.#firstReturns[block]!;
  }

  lastInvocationOf(block: number): number {
    return this.#lastInvocations[block]!;
  }

  mustPrecede(block: number, other: number): boolean {
    return this.firstReturnOf(block) < this.lastInvocationOf(other);
  }

  /** A forward zone is a block that occupies the whole interval from its first return to its last invocation. */
  isForwardZone(block: number): boolean {
    return this.firstReturnOf(block) < this.lastInvocationOf(block);
  }
}

/** Blocks in an order that respects real time, or two that contradict each other. */
type BlockOrder = { readonly order: Int32Array } | { readonly conflict: readonly [number, number] };

export function orderBlocks(blocks: Blocks): BlockOrder {
  const unsorted = rowsWhere(blocks.count, (block) => blocks.isForwardZone(block));
  const zones = rowsSortedBy(unsorted, (zone) => blocks.firstReturnOf(zone));
  let previous = NONE;
  for (const zone of zones) {
    if (previous !== NONE && blocks.mustPrecede(zone, previous)) return { conflict: [previous, zone] };
    previous = zone;
  }
  // Give each block a sort time. A block whose last invocation falls in a forward zone goes right after that zone,
  // unless the zone contains the whole block, which is a conflict.
  const zoneStarts = zones.map((zone) => blocks.firstReturnOf(zone));
  const times = new Int32Array(blocks.count);
  for (let block = 0; block < blocks.count; block++) {
    if (blocks.isForwardZone(block)) {
      times[block] = blocks.firstReturnOf(block);
      continue;
    }
    const invoked = blocks.lastInvocationOf(block);
    times[block] = invoked;
    const zone = zones[firstAtLeast(zoneStarts, 0, zones.length, invoked) - 1];
    if (zone === undefined || blocks.lastInvocationOf(zone) <= invoked) continue;
    if (blocks.mustPrecede(block, zone)) return { conflict: [zone, block] };
    times[block] = blocks.lastInvocationOf(zone);
  }
  return { order: sortedRows(times) };
}

/** Builds blocks call by call. A block is a chain of groups, each of which entirely precedes the next. */
export class ChainBuilder {
  readonly #calls: CallTable;
  readonly #first: Int32Array;
  readonly #last: Int32Array;
  readonly #firstRows: Int32Array;
  readonly #lastRows: Int32Array;
  #chain = NONE;
  #groupLast = 0;
  #groupLastRow = NONE;
  #earlierLast = 0;
  #earlierLastRow = NONE;

  constructor(calls: CallTable, capacity: number) {
    this.#calls = calls;
    this.#first = new Int32Array(capacity).fill(NEVER);
    this.#last = new Int32Array(capacity);
    this.#firstRows = new Int32Array(capacity).fill(NONE);
    this.#lastRows = new Int32Array(capacity).fill(NONE);
  }

  /** Starts the next chain, and returns its number. */
  begin(): number {
    this.#groupLast = 0;
    this.#groupLastRow = NONE;
    this.#earlierLast = 0;
    this.#earlierLastRow = NONE;
    return ++this.#chain;
  }

  /** Starts the chain with the initial value, which precedes every call. */
  addInitial(): undefined {
    this.#first[this.#chain] = 0;
  }

  /** Adds a call to the current group. If a call of an earlier group was invoked after this one returned, returns that pair. */
  add(row: number): readonly [number, number] | undefined {
    // Shifts all times by one to make room for the initial value.
    const start = this.#calls.startOf(row) + 1;
    const end = this.#calls.hasReturned(row) ? this.#calls.endOf(row) + 1 : NEVER;
    const chain = this.#chain;
    if (end < this.#first[chain]!) {
      this.#first[chain] = end;
      this.#firstRows[chain] = row;
    }
    if (start > this.#last[chain]!) {
      this.#last[chain] = start;
      this.#lastRows[chain] = row;
    }
    if (start > this.#groupLast) {
      this.#groupLast = start;
      this.#groupLastRow = row;
    }
    return end < this.#earlierLast ? [this.#earlierLastRow, row] : undefined;
  }

  endGroup(): void {
    if (this.#groupLast <= this.#earlierLast) return;
    this.#earlierLast = this.#groupLast;
    this.#earlierLastRow = this.#groupLastRow;
  }

  /** The row of a chain that returned first and the row that was invoked last. */
  extremesOf(chain: number): readonly [number, number] {
    return [this.#firstRows[chain]!, this.#lastRows[chain]!];
  }

  finish(): Blocks {
    const count = this.#chain + 1;
    return new Blocks(this.#first.subarray(0, count), this.#last.subarray(0, count));
  }
}
