// Finds the commit orders that each weak level forces, with the algorithms of AWDIT (Møldrup and Pavlogiannis, PLDI
// 2025). The levels differ in which writers a read must see:
//
//   monotonic atomic view   those that its transaction has read from so far
//   read atomic             those that its transaction reads from at any point
//   causal                  also everything that these saw, transitively
//
// For example, after T1: write(x, 1), write(y, 1) and T2: read(x) = 1, write(z, 1), the weakest level that forbids
//
//   read(x) = 1, read(y) = null   is monotonic atomic view,
//   read(y) = null, read(x) = 1   is read atomic,
//   read(z) = 1, read(y) = null   is causal consistency.
//
// Each algorithm saves time by skipping orders that follow from the others.

import { doubled } from '../../../history/value-column.ts';
import { firstAtLeast } from '../../../support/binary-search.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { AccessList, sortByKey } from '../access-list.ts';
import { type Dependencies, INITIAL, UNUSABLE } from '../dependencies.ts';
import { membersOf } from '../transactions.ts';

/**
 * A placeholder key. A list read sees the writers of all its elements, but reads from only the last. Each earlier
 * writer is recorded as an extra read with this key.
 */
const NO_KEY = -1;

/** Up to this many keys, a linear scan is cheaper than sorting for a binary search. */
const FEW_WRITES = 16;

const CLOCK_ENTRIES_PER_STEP = 16;
/** Sized so that a batch's clocks stay in the CPU cache while each session is checked against them. */
const BATCH_READS = 256;

/**
 * An ordering constraint implied by an isolation level. `reader` could see `seen`'s write to `key`, yet read `before`'s
 * version, so `seen` must precede `before`. If `before` is INITIAL, the constraint can't be met.
 */
export interface ForcedOrder {
  readonly seen: number;
  readonly before: number;
  readonly reader: number;
  readonly key: number;
}

/** Receives the orders that a level forces. Returns false to stop. */
export type EmitOrder = (seen: number, before: number, reader: number, key: number) => boolean;

/** Each transaction's reads and writes, for isolation levels that are defined by which writes a transaction can see. */
export class ReadsAndWrites {
  readonly dependencies: Dependencies;
  /** Usable reads of each transaction, in program order. Their key may be NO_KEY. */
  readonly reads: AccessList;
  /** The distinct keys that each transaction wrote, if it took effect. Sorted if there are more than FEW_WRITES. */
  readonly writes: AccessList;
  #writer: Int32Array;

  /** Collects the reads and writes of the transactions that are marked in `dependencies.present`. */
  constructor(dependencies: Dependencies) {
    const { transactions, readsFrom, previousAppend, present } = dependencies;
    const { count, opCount } = transactions;
    this.dependencies = dependencies;
    // Only list reads, which get several entries, can exceed this capacity.
    this.reads = new AccessList(count, opCount);
    this.#writer = new Int32Array(opCount);
    const writes = (this.writes = new AccessList(count, opCount));
    const lastWriter = new Int32Array(transactions.keys.length).fill(-1);
    const seenBy = new Int32Array(previousAppend === undefined ? 0 : count).fill(-1);
    for (let t = 0; t < count; t++) {
      for (let op = transactions.firstOp(t), end = transactions.endOp(t); op < end && present[t] === 1; op++) {
        const key = transactions.keyOf(op);
        if (transactions.isWrite(op)) {
          if (lastWriter[key] !== t) writes.add(key);
          lastWriter[key] = t;
          continue;
        }
        const source = readsFrom[op]!;
        if (source === UNUSABLE || (source !== INITIAL && present[transactions.transactionOf(source)] === 0)) continue;
        this.#addRead(key, source === INITIAL ? INITIAL : transactions.transactionOf(source));
        if (previousAppend === undefined || source === INITIAL) continue;
        for (let append = previousAppend(source); append !== INITIAL; append = previousAppend(append)) {
          const writer = transactions.transactionOf(append);
          // Stop at an excluded writer: neither it nor any earlier writer can be in a cycle with this reader.
          if (present[writer] === 0) break;
          if (writer === t || seenBy[writer] === t) continue;
          seenBy[writer] = t;
          this.#addRead(NO_KEY, writer);
        }
      }
      this.reads.close(t);
      writes.close(t);
      if (writes.countOf(t) > FEW_WRITES) writes.keys.subarray(writes.startOf(t), writes.endOf(t)).sort();
    }
  }

  /** The transaction that wrote the value of a read, or INITIAL. */
  writerOf(read: number): number {
    return this.#writer[read]!;
  }

  /** Whether a transaction wrote a key. */
  hasWritten(t: number, key: number): boolean {
    const { keys } = this.writes;
    const end = this.writes.endOf(t);
    let at = this.writes.startOf(t);
    if (end - at > FEW_WRITES) at = firstAtLeast(keys, at, end, key);
    else while (at < end && keys[at] !== key) at++;
    return at < end && keys[at] === key;
  }

  #addRead(key: number, writer: number): void {
    if (this.reads.size === this.#writer.length) this.#writer = doubled(this.#writer);
    this.#writer[this.reads.add(key)] = writer;
  }
}

/**
 * Emits the ordering constraints of monotonic atomic view: once a transaction has read from a writer, its later reads
 * must see all of that writer's writes, or newer versions.
 *
 * This is AWDIT's read committed algorithm (Møldrup and Pavlogiannis, PLDI 2025). It scans reads backwards and tracks
 * only the next two writers of each key, since the remaining constraints follow by transitivity. O(n^1.5).
 */
export function emitMonotonicViewOrders(observations: ReadsAndWrites, emit: EmitOrder): void {
  const { reads, writes, dependencies } = observations;
  const { count, keys } = dependencies.transactions;
  const next = new NextWriters(keys.length);
  const firstRead = new Int32Array(count).fill(-1);
  const keysSeen: number[] = [];
  for (let t = 0; t < count; t++) {
    const start = reads.startOf(t);
    const end = reads.endOf(t);
    if (end - start < 2) continue;
    for (let read = end - 1; read >= start; read--) {
      const seen = observations.writerOf(read);
      if (seen !== INITIAL) firstRead[seen] = read;
    }
    keysSeen.length = 0;
    for (let read = end - 1; read >= start; read--) {
      const seen = observations.writerOf(read);
      if (seen !== INITIAL && firstRead[seen] === read) {
        const fewWrites = writes.countOf(seen) <= keysSeen.length;
        const bound = fewWrites ? writes.endOf(seen) : keysSeen.length;
        for (let i = fewWrites ? writes.startOf(seen) : 0; i < bound; i++) {
          const key = fewWrites ? writes.keyOf(i) : keysSeen[i]!;
          if (!fewWrites && !observations.hasWritten(seen, key)) continue;
          const before = next.otherThan(key, t, seen);
          if (before !== undefined && !emit(seen, before, t, key)) return;
        }
      }
      const key = reads.keyOf(read);
      if (key !== NO_KEY && next.add(key, t, seen)) keysSeen.push(key);
    }
  }
}

/** For each key, the next two distinct writers that the current transaction reads from. */
class NextWriters {
  readonly #owner: Int32Array;
  readonly #first: Int32Array;
  readonly #second: Int32Array;

  constructor(keyCount: number) {
    this.#owner = new Int32Array(keyCount).fill(-1);
    this.#first = new Int32Array(keyCount);
    this.#second = new Int32Array(keyCount);
  }

  /** @returns whether the transaction accesses the key for the first time */
  add(key: number, owner: number, writer: number): boolean {
    if (this.#owner[key] !== owner) {
      this.#owner[key] = owner;
      this.#first[key] = this.#second[key] = writer;
      return true;
    }
    if (this.#first[key] === writer) return false;
    this.#second[key] = this.#first[key]!;
    this.#first[key] = writer;
    return false;
  }

  otherThan(key: number, owner: number, writer: number): number | undefined {
    if (this.#owner[key] !== owner) return undefined;
    if (this.#first[key] !== writer) return this.#first[key];
    return this.#second[key] === writer ? undefined : this.#second[key];
  }
}

/**
 * Emits the ordering constraints of read atomic: a transaction that reads from a writer must see all of that writer's
 * writes. With `sessions`, it must also see the earlier transactions in its session, as in AWDIT (PLDI 2025). Iterating
 * over the smaller of the two key sets makes this O(n^1.5).
 */
export function emitReadAtomicOrders(observations: ReadsAndWrites, sessions: boolean, emit: EmitOrder): void {
  const { reads, writes } = observations;
  const { transactions } = observations.dependencies;
  const reader = new Int32Array(transactions.keys.length).fill(-1);
  const writerRead = new Int32Array(transactions.keys.length);
  const visited = new Int32Array(transactions.count).fill(-1);
  const lastWriters = new Map<number, Map<number, number>>();
  for (let t = 0; t < transactions.count; t++) {
    const start = reads.startOf(t);
    const end = reads.endOf(t);
    for (let read = end - 1; read >= start; read--) {
      const key = reads.keyOf(read);
      if (key === NO_KEY) continue;
      reader[key] = t;
      writerRead[key] = observations.writerOf(read);
    }
    for (let read = start; read < end; read++) {
      const seen = observations.writerOf(read);
      if (seen === INITIAL || visited[seen] === t) continue;
      visited[seen] = t;
      const fewWrites = writes.countOf(seen) <= end - start;
      const bound = fewWrites ? writes.endOf(seen) : end;
      for (let i = fewWrites ? writes.startOf(seen) : start; i < bound; i++) {
        const key = fewWrites ? writes.keyOf(i) : reads.keyOf(i);
        if (fewWrites ? reader[key] !== t : !observations.hasWritten(seen, key)) continue;
        const before = writerRead[key]!;
        if (before !== seen && !emit(seen, before, t, key)) return;
      }
    }
    if (!sessions || transactions.outcomeOf(t) !== 'ok') continue;
    let own = lastWriters.get(transactions.processOf(t));
    if (own === undefined) lastWriters.set(transactions.processOf(t), (own = new Map()));
    for (let read = start; read < end; read++) {
      const key = reads.keyOf(read);
      const seen = own.get(key);
      const before = observations.writerOf(read);
      if (seen !== undefined && seen !== before && !emit(seen, before, t, key)) return;
    }
    for (let write = writes.startOf(t); write < writes.endOf(t); write++) own.set(writes.keyOf(write), t);
  }
}

export class Sessions {
  readonly count: number;
  /** The transactions that took effect, session by session. A transaction's rank is its position here. */
  readonly byRank: Int32Array;
  readonly #rank: Int32Array;
  readonly #session: Int32Array;

  constructor({ transactions, present }: Dependencies) {
    const members = membersOf(transactions, (t) => present[t] === 1);
    const sessions = [...Map.groupBy(members, (t) => transactions.processOf(t)).values()];
    this.count = sessions.length;
    this.byRank = new Int32Array(members.length);
    this.#rank = new Int32Array(transactions.count);
    this.#session = new Int32Array(members.length);
    let next = 0;
    for (const [session, own] of sessions.entries())
      for (const t of own) {
        this.byRank[next] = t;
        this.#session[next] = session;
        this.#rank[t] = next++;
      }
  }

  rankOf(t: number): number {
    return this.#rank[t]!;
  }

  transactionAt(rank: number): number {
    return this.byRank[rank]!;
  }

  sessionAt(rank: number): number {
    return this.#session[rank]!;
  }

  /** The previous transaction of the same session, or INITIAL. */
  previousOf(t: number): number {
    const rank = this.rankOf(t);
    return rank > 0 && this.sessionAt(rank - 1) === this.sessionAt(rank) ? this.transactionAt(rank - 1) : INITIAL;
  }

  /** The memory that `emitCausalOrders` needs for its vector clocks. */
  clockBytes(): number {
    return Int32Array.BYTES_PER_ELEMENT * this.byRank.length * this.count;
  }
}

/**
 * Emits the orders that causal consistency with sessions forces (AWDIT, PLDI 2025). Computes vector clocks over
 * sessions, in an order that respects sessions and reads. Every read must see, for each session, the last visible
 * writer of its key or a later one. O(n k log n) for k sessions. Stops when the budget is spent, and emits nothing if
 * sessions and reads are cyclic.
 */
export function emitCausalOrders(
  observations: ReadsAndWrites,
  sessions: Sessions,
  budget: StepBudget,
  emit: EmitOrder,
): void {
  const order = visibilityOrder(observations, sessions);
  if (order === undefined) return;
  const { reads, writes, dependencies } = observations;
  budget.stepsLeft -= Math.floor(((reads.size + order.length) * sessions.count) / CLOCK_ENTRIES_PER_STEP);
  if (budget.stepsLeft <= 0) return;
  const clocks = new SessionClocks(observations, sessions, order);
  const keyCount = dependencies.transactions.keys.length;
  // For each key, the ranks of its writers, and the rows of its readers and of the transactions that they read from.
  const writers = sortByKey(sessions.byRank, writes, keyCount, (t) => sessions.rankOf(t));
  const readers = sortByKey(order, reads, keyCount, (t) => clocks.rowOf(t));
  const sources = sortByKey(order, reads, keyCount, (_, read) => {
    const writer = observations.writerOf(read);
    return writer === INITIAL ? INITIAL : clocks.rowOf(writer);
  });
  const rankOfWriter = (w: number): number => writers.values[w]!;
  const sessionOfWriter = (w: number): number => sessions.sessionAt(rankOfWriter(w));
  for (let key = 0; key < keyCount; key++) {
    // The writers are sorted by rank, which groups them by session. Find where each session's group ends.
    const ends: number[] = [];
    for (let w = writers.startOf(key) + 1; w <= writers.endOf(key); w++)
      if (w === writers.endOf(key) || sessionOfWriter(w) !== sessionOfWriter(w - 1)) ends.push(w);
    for (let from = readers.startOf(key); from < readers.endOf(key); from += BATCH_READS) {
      const to = Math.min(from + BATCH_READS, readers.endOf(key));
      let start = writers.startOf(key);
      for (const end of ends) {
        if (budget.stepsLeft <= 0 || !emitForSession(key, start, end, from, to)) return;
        start = end;
      }
    }
  }

  /** Checks a key's reads `from .. to - 1` against one session's writers `start .. end - 1`. Returns false to stop. */
  function emitForSession(key: number, start: number, end: number, from: number, to: number): boolean {
    budget.stepsLeft -= to - from;
    const session = sessionOfWriter(start);
    // The last writer that the reader can see, and the first that it can't. Consecutive readers usually have the same
    // pair, which saves a binary search.
    let seen = -1;
    let unseen = rankOfWriter(start);
    let emittedFor: number | undefined;
    // Skip readers that come before the session's first writer in `order`, since they can't see any of its writes.
    for (let r = firstAtLeast(readers.values, from, to, clocks.rowOf(sessions.transactionAt(unseen))); r < to; r++) {
      const reader = readers.values[r]!;
      const visible = clocks.firstUnseen(reader, session);
      if (visible <= seen || visible > unseen) {
        const next = firstAtLeast(writers.values, start, end, visible);
        seen = next === start ? -1 : rankOfWriter(next - 1);
        unseen = next === end ? sessions.byRank.length : rankOfWriter(next);
        emittedFor = undefined;
      }
      const source = sources.values[r]!;
      // No new constraint is needed if the transaction that was read from had already seen this writer.
      if (seen < (source === INITIAL ? 0 : clocks.firstUnseen(source, session))) continue;
      const writer = sessions.transactionAt(seen);
      if (clocks.rowOf(writer) === source || source === emittedFor) continue;
      emittedFor = source;
      const before = source === INITIAL ? INITIAL : clocks.transactionIn(source);
      if (!emit(writer, before, clocks.transactionIn(reader), key)) return false;
    }
    return true;
  }
}

const WAITING = 1;
const ORDERED = 2;

/** Sorts the transactions topologically by session order and read-from edges. Returns undefined if there is a cycle. */
function visibilityOrder(observations: ReadsAndWrites, sessions: Sessions): Int32Array | undefined {
  const { reads, dependencies } = observations;
  const order = new Int32Array(sessions.byRank.length);
  const state = new Uint8Array(dependencies.transactions.count);
  // Ignore self-dependencies: a corrupt list read can appear to read from its own transaction.
  const isSettled = (cause: number, t: number): boolean => cause === INITIAL || cause === t || state[cause] === ORDERED;
  const nextRead = new Int32Array(state.length).map((_, t) => reads.startOf(t));
  const path: number[] = [];
  for (let size = 0, root = 0; size < order.length;) {
    const t = path.pop() ?? sessions.transactionAt(root++);
    if (state[t] === ORDERED) continue;
    let cause = sessions.previousOf(t);
    let read = nextRead[t]!;
    while (isSettled(cause, t) && read < reads.endOf(t)) cause = observations.writerOf(read++);
    nextRead[t] = read;
    state[t] = isSettled(cause, t) ? ORDERED : WAITING;
    if (state[t] === ORDERED) order[size++] = t;
    else if (state[cause] === WAITING) return undefined;
    else path.push(t, cause);
  }
  return order;
}

/** Vector clocks, with a row for each transaction in `order` and a column for each session. */
class SessionClocks {
  readonly #order: Int32Array;
  readonly #width: number;
  readonly #entries: Int32Array;
  readonly #row: Int32Array;

  constructor(observations: ReadsAndWrites, sessions: Sessions, order: Int32Array) {
    const { reads, dependencies } = observations;
    const width = sessions.count;
    const entries = new Int32Array(order.length * width);
    this.#order = order;
    this.#width = width;
    this.#entries = entries;
    this.#row = new Int32Array(dependencies.transactions.count);
    order.forEach((t, row) => {
      const start = row * width;
      const previous = sessions.previousOf(t);
      this.#row[t] = row;
      if (previous !== INITIAL) {
        const from = this.rowOf(previous) * width;
        entries.copyWithin(start, from, from + width);
        entries[start + sessions.sessionAt(sessions.rankOf(t))] = sessions.rankOf(t);
      }
      for (let read = reads.startOf(t); read < reads.endOf(t); read++) {
        const writer = observations.writerOf(read);
        if (writer === INITIAL) continue;
        const rank = sessions.rankOf(writer);
        const session = sessions.sessionAt(rank);
        if (rank < this.firstUnseen(row, session)) continue;
        for (let to = start, from = this.rowOf(writer) * width; to < start + width; to++, from++)
          entries[to] = Math.max(entries[to]!, entries[from]!);
        entries[start + session] = rank + 1;
      }
    });
  }

  rowOf(t: number): number {
    return this.#row[t]!;
  }

  transactionIn(row: number): number {
    return this.#order[row]!;
  }

  /** The transaction in `row` sees all of the session's transactions with a rank below this. */
  firstUnseen(row: number, session: number): number {
    return this.#entries[row * this.#width + session]!;
  }
}

/**
 * Emits the orders that causal consistency without sessions forces. A transaction sees everything that it read from,
 * transitively. Stops when the budget is spent.
 */
export function emitCausalOrdersWithoutSessions(
  observations: ReadsAndWrites,
  budget: StepBudget,
  emit: EmitOrder,
): void {
  const { reads, dependencies } = observations;
  const { count } = dependencies.transactions;
  const visited = new Int32Array(count).fill(-1);
  for (let t = 0; t < count; t++) {
    const seen: number[] = [t];
    visited[t] = t;
    // This loop also visits the writers that it appends.
    for (const reader of seen) {
      if (budget.stepsLeft <= 0) break;
      for (let read = reads.startOf(reader), end = reads.endOf(reader); read < end; read++) {
        const writer = observations.writerOf(read);
        budget.stepsLeft--;
        if (writer === INITIAL || visited[writer] === t) continue;
        visited[writer] = t;
        seen.push(writer);
      }
    }
    for (let read = reads.startOf(t); read < reads.endOf(t); read++) {
      const key = reads.keyOf(read);
      const before = observations.writerOf(read);
      if (key === NO_KEY) continue;
      for (let i = 1; i < seen.length && budget.stepsLeft > 0; i++) {
        budget.stepsLeft--;
        const other = seen[i]!;
        if (other !== before && observations.hasWritten(other, key) && !emit(other, before, t, key)) return;
      }
    }
  }
}
