import { doubled } from '../../../history/value-column.ts';
import { firstAtLeast } from '../../../support/binary-search.ts';
import { groupBy } from '../../../support/group-by.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { type Dependencies, INITIAL, UNUSABLE } from '../dependencies.ts';
import { sortByKey } from '../sort-by-key.ts';
import { membersOf, READ, WRITE } from '../transactions.ts';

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

/** Each transaction's reads and writes, for isolation levels that are defined by which writes a transaction can see. */
export interface ReadsAndWrites {
  readonly dependencies: Dependencies;
  /** Usable reads of transaction t, in program order: `readStart[t] .. readStart[t + 1] - 1`. */
  readonly readStart: Int32Array;
  /** The key, or NO_KEY. */
  readonly readKey: Int32Array;
  /** The transaction that wrote the value, or INITIAL. */
  readonly readWriter: Int32Array;
  /** The distinct keys that transaction t wrote, if it took effect. Sorted if there are more than FEW_WRITES. */
  readonly writeStart: Int32Array;
  readonly writeKey: Int32Array;
}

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

/** Collects the reads and writes of the transactions that are marked in `dependencies.present`. */
export function observe(dependencies: Dependencies): ReadsAndWrites {
  const { transactions, readsFrom, previousAppend, present } = dependencies;
  const { opStart, opKind, opKey, opTransaction, count } = transactions;
  const readStart = new Int32Array(count + 1);
  const writeStart = new Int32Array(count + 1);
  // Only list reads, which get several entries, can exceed this capacity.
  let readKey = new Int32Array(opKind.length);
  let readWriter = new Int32Array(opKind.length);
  const writeKey = new Int32Array(opKind.length);
  let readCount = 0;
  let writeCount = 0;
  const lastWriter = new Int32Array(transactions.keys.length).fill(-1);
  const seenBy = new Int32Array(previousAppend === undefined ? 0 : count).fill(-1);
  for (let t = 0; t < count; t++) {
    for (let op = opStart[t]!; op < opStart[t + 1]! && present[t] === 1; op++) {
      if (opKind[op] === WRITE) {
        if (lastWriter[opKey[op]!] !== t) writeKey[writeCount++] = opKey[op]!;
        lastWriter[opKey[op]!] = t;
        continue;
      }
      if (opKind[op] !== READ || readsFrom[op] === UNUSABLE) continue;
      const source = readsFrom[op]!;
      if (source !== INITIAL && present[opTransaction[source]!] === 0) continue;
      addRead(opKey[op]!, source === INITIAL ? INITIAL : opTransaction[source]!);
      if (previousAppend === undefined || source === INITIAL) continue;
      for (let append = previousAppend(source); append !== INITIAL; append = previousAppend(append)) {
        const writer = opTransaction[append]!;
        // Stop at an excluded writer: neither it nor any earlier writer can be in a cycle with this reader.
        if (present[writer] === 0) break;
        if (writer === t || seenBy[writer] === t) continue;
        seenBy[writer] = t;
        addRead(NO_KEY, writer);
      }
    }
    if (writeCount - writeStart[t]! > FEW_WRITES) writeKey.subarray(writeStart[t], writeCount).sort();
    readStart[t + 1] = readCount;
    writeStart[t + 1] = writeCount;
  }
  return {
    dependencies,
    readStart,
    readKey: readKey.subarray(0, readCount),
    readWriter: readWriter.subarray(0, readCount),
    writeStart,
    writeKey: writeKey.subarray(0, writeCount),
  };

  function addRead(key: number, writer: number): void {
    if (readCount === readKey.length) {
      readKey = doubled(readKey);
      readWriter = doubled(readWriter);
    }
    readKey[readCount] = key;
    readWriter[readCount++] = writer;
  }
}

/** Whether a transaction wrote a key. */
function writes({ writeStart, writeKey }: ReadsAndWrites, t: number, key: number): boolean {
  const end = writeStart[t + 1]!;
  let at = writeStart[t]!;
  if (end - at > FEW_WRITES) at = firstAtLeast(writeKey, at, end, key);
  else while (at < end && writeKey[at] !== key) at++;
  return at < end && writeKey[at] === key;
}

/**
 * Emits the ordering constraints of monotonic atomic view: once a transaction has read from a writer, its later reads
 * must see all of that writer's writes, or newer versions.
 *
 * This is AWDIT's read committed algorithm (Møldrup and Pavlogiannis, PLDI 2025). It scans reads backwards and tracks
 * only the next two writers of each key, since the remaining constraints follow by transitivity. O(n^1.5).
 */
export function emitMonotonicViewOrders(observations: ReadsAndWrites, emit: EmitOrder): void {
  const { readStart, readKey, readWriter, writeStart, writeKey, dependencies } = observations;
  const { count, keys } = dependencies.transactions;
  const next = new NextWriters(keys.length);
  const firstRead = new Int32Array(count).fill(-1);
  const keysSeen: number[] = [];
  for (let t = 0; t < count; t++) {
    const start = readStart[t]!;
    const end = readStart[t + 1]!;
    if (end - start < 2) continue;
    for (let r = end - 1; r >= start; r--) if (readWriter[r]! >= 0) firstRead[readWriter[r]!] = r;
    keysSeen.length = 0;
    for (let r = end - 1; r >= start; r--) {
      const seen = readWriter[r]!;
      if (seen >= 0 && firstRead[seen] === r) {
        const fewWrites = writeStart[seen + 1]! - writeStart[seen]! <= keysSeen.length;
        const bound = fewWrites ? writeStart[seen + 1]! : keysSeen.length;
        for (let i = fewWrites ? writeStart[seen]! : 0; i < bound; i++) {
          const key = fewWrites ? writeKey[i]! : keysSeen[i]!;
          if (!fewWrites && !writes(observations, seen, key)) continue;
          const before = next.otherThan(key, t, seen);
          if (before !== undefined && !emit(seen, before, t, key)) return;
        }
      }
      if (readKey[r] !== NO_KEY && next.add(readKey[r]!, t, seen)) keysSeen.push(readKey[r]!);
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
  const { readStart, readKey, readWriter, writeStart, writeKey, dependencies } = observations;
  const { count, process, outcome, keys } = dependencies.transactions;
  const reader = new Int32Array(keys.length).fill(-1);
  const writerRead = new Int32Array(keys.length);
  const visited = new Int32Array(count).fill(-1);
  const lastWriters = new Map<number, Map<number, number>>();
  for (let t = 0; t < count; t++) {
    const start = readStart[t]!;
    const end = readStart[t + 1]!;
    for (let r = end - 1; r >= start; r--) {
      if (readKey[r] === NO_KEY) continue;
      reader[readKey[r]!] = t;
      writerRead[readKey[r]!] = readWriter[r]!;
    }
    for (let r = start; r < end; r++) {
      const seen = readWriter[r]!;
      if (seen < 0 || visited[seen] === t) continue;
      visited[seen] = t;
      const fewWrites = writeStart[seen + 1]! - writeStart[seen]! <= end - start;
      const bound = fewWrites ? writeStart[seen + 1]! : end;
      for (let i = fewWrites ? writeStart[seen]! : start; i < bound; i++) {
        const key = fewWrites ? writeKey[i]! : readKey[i]!;
        if (fewWrites ? reader[key] !== t : !writes(observations, seen, key)) continue;
        if (writerRead[key] !== seen && !emit(seen, writerRead[key]!, t, key)) return;
      }
    }
    if (!sessions || outcome[t] !== 'ok') continue;
    let own = lastWriters.get(process[t]!);
    if (own === undefined) lastWriters.set(process[t]!, (own = new Map()));
    for (let r = start; r < end; r++) {
      const seen = own.get(readKey[r]!);
      if (seen !== undefined && seen !== readWriter[r] && !emit(seen, readWriter[r]!, t, readKey[r]!)) return;
    }
    for (let w = writeStart[t]!; w < writeStart[t + 1]!; w++) own.set(writeKey[w]!, t);
  }
}

interface Sessions {
  readonly count: number;
  /** The transactions that took effect, session by session. A transaction's rank is its position here. */
  readonly byRank: Int32Array;
  readonly rank: Int32Array;
  /** The session of each rank. */
  readonly sessionAt: Int32Array;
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
  const { readStart, readKey, readWriter, writeStart, writeKey, dependencies } = observations;
  budget.stepsLeft -= Math.floor(((readKey.length + order.length) * sessions.count) / CLOCK_ENTRIES_PER_STEP);
  if (budget.stepsLeft <= 0) return;
  const { clocks, rowOf } = computeClocks(observations, sessions, order);
  const keyCount = dependencies.transactions.keys.length;
  const { rank, byRank, sessionAt, count: width } = sessions;
  const rowOfSource = (_: number, r: number): number => (readWriter[r] === INITIAL ? INITIAL : rowOf[readWriter[r]!]!);
  const { start: firstWrite, values: writers } = sortByKey(byRank, writeStart, writeKey, keyCount, (t) => rank[t]!);
  const { start: firstRead, values: readers } = sortByKey(order, readStart, readKey, keyCount, (t) => rowOf[t]!);
  const { values: sources } = sortByKey(order, readStart, readKey, keyCount, rowOfSource);
  for (let key = 0; key < keyCount; key++) {
    // The writers are sorted by rank, which groups them by session. Find where each session's group starts.
    const bounds = [firstWrite[key]!];
    for (let w = firstWrite[key]! + 1; w <= firstWrite[key + 1]!; w++)
      if (w === firstWrite[key + 1] || sessionAt[writers[w]!] !== sessionAt[writers[w - 1]!]) bounds.push(w);
    for (let from = firstRead[key]!; from < firstRead[key + 1]!; from += BATCH_READS) {
      const to = Math.min(from + BATCH_READS, firstRead[key + 1]!);
      for (let i = 1; i < bounds.length; i++)
        if (budget.stepsLeft <= 0 || !emitForSession(key, bounds[i - 1]!, bounds[i]!, from, to)) return;
    }
  }

  /** Checks a key's reads `from .. to - 1` against one session's writers `start .. end - 1`. Returns false to stop. */
  function emitForSession(key: number, start: number, end: number, from: number, to: number): boolean {
    budget.stepsLeft -= to - from;
    const session = sessionAt[writers[start]!]!;
    // The last writer that the reader can see, and the first that it can't. Consecutive readers usually have the same
    // pair, which saves a binary search.
    let seen = -1;
    let unseen = writers[start]!;
    let emittedFor: number | undefined;
    // Skip readers that come before the session's first writer in `order`, since they can't see any of its writes.
    for (let r = firstAtLeast(readers, from, to, rowOf[byRank[unseen]!]!); r < to; r++) {
      const visible = clocks[readers[r]! * width + session]!;
      if (visible <= seen || visible > unseen) {
        const next = firstAtLeast(writers, start, end, visible);
        seen = next === start ? -1 : writers[next - 1]!;
        unseen = next === end ? byRank.length : writers[next]!;
        emittedFor = undefined;
      }
      const source = sources[r]!;
      // No new constraint is needed if the transaction that was read from had already seen this writer.
      if (seen < (source === INITIAL ? 0 : clocks[source * width + session]!)) continue;
      if (rowOf[byRank[seen]!] === source || source === emittedFor) continue;
      emittedFor = source;
      if (!emit(byRank[seen]!, source === INITIAL ? INITIAL : order![source]!, order![readers[r]!]!, key)) return false;
    }
    return true;
  }
}

/** The memory that `emitCausalOrders` needs for its vector clocks. */
export function clockBytes({ byRank, count }: Sessions): number {
  return Int32Array.BYTES_PER_ELEMENT * byRank.length * count;
}

export function numberSessions({ transactions, present }: Dependencies): Sessions {
  const members = membersOf(transactions, (t) => present[t] === 1);
  const sessions = [...groupBy(members, (t) => transactions.process[t]).values()];
  const byRank = new Int32Array(members.length);
  const rank = new Int32Array(transactions.count);
  const sessionAt = new Int32Array(members.length);
  let next = 0;
  for (const [session, own] of sessions.entries())
    for (const t of own) {
      byRank[next] = t;
      sessionAt[next] = session;
      rank[t] = next++;
    }
  return { count: sessions.length, byRank, rank, sessionAt };
}

const WAITING = 1;
const ORDERED = 2;

/** Sorts the transactions topologically by session order and read-from edges. Returns undefined if there is a cycle. */
function visibilityOrder({ readStart, readWriter }: ReadsAndWrites, sessions: Sessions): Int32Array | undefined {
  const { byRank, rank, sessionAt } = sessions;
  const order = new Int32Array(byRank.length);
  const state = new Uint8Array(rank.length);
  // Ignore self-dependencies: a corrupt list read can appear to read from its own transaction.
  const isSettled = (cause: number, t: number): boolean => cause === INITIAL || cause === t || state[cause] === ORDERED;
  const nextRead = readStart.slice();
  const path: number[] = [];
  for (let size = 0, root = 0; size < order.length;) {
    const t = path.pop() ?? byRank[root++]!;
    if (state[t] === ORDERED) continue;
    const own = rank[t]!;
    let cause = own > 0 && sessionAt[own - 1] === sessionAt[own] ? byRank[own - 1]! : INITIAL;
    while (isSettled(cause, t) && nextRead[t]! < readStart[t + 1]!) cause = readWriter[nextRead[t]!++]!;
    state[t] = isSettled(cause, t) ? ORDERED : WAITING;
    if (state[t] === ORDERED) order[size++] = t;
    else if (state[cause] === WAITING) return undefined;
    else path.push(t, cause);
  }
  return order;
}

/**
 * Computes vector clocks, with a row for each transaction in `order` and a column for each session. An entry of n means
 * that the transaction sees all of that session's transactions with a rank below n.
 */
function computeClocks({ readStart, readWriter }: ReadsAndWrites, sessions: Sessions, order: Int32Array) {
  const { count: width, byRank, rank, sessionAt } = sessions;
  const clocks = new Int32Array(order.length * width);
  const rowOf = new Int32Array(rank.length);
  for (let row = 0; row < order.length; row++) {
    const t = order[row]!;
    const own = rank[t]!;
    const start = row * width;
    rowOf[t] = row;
    if (own > 0 && sessionAt[own - 1] === sessionAt[own]) {
      const previous = rowOf[byRank[own - 1]!]! * width;
      clocks.copyWithin(start, previous, previous + width);
      clocks[start + sessionAt[own]!] = own;
    }
    for (let r = readStart[t]!; r < readStart[t + 1]!; r++) {
      if (readWriter[r] === INITIAL) continue;
      const writer = rank[readWriter[r]!]!;
      if (writer < clocks[start + sessionAt[writer]!]!) continue;
      for (let to = start, from = rowOf[readWriter[r]!]! * width; to < start + width; to++, from++)
        clocks[to] = Math.max(clocks[to]!, clocks[from]!);
      clocks[start + sessionAt[writer]!] = writer + 1;
    }
  }
  return { clocks, rowOf };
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
  const { readStart, readKey, readWriter, dependencies } = observations;
  const { count } = dependencies.transactions;
  const visited = new Int32Array(count).fill(-1);
  for (let t = 0; t < count; t++) {
    const seen: number[] = [t];
    visited[t] = t;
    for (let i = 0; i < seen.length && budget.stepsLeft > 0; i++) {
      for (let r = readStart[seen[i]!]!; r < readStart[seen[i]! + 1]!; r++) {
        const writer = readWriter[r]!;
        budget.stepsLeft--;
        if (writer < 0 || visited[writer] === t) continue;
        visited[writer] = t;
        seen.push(writer);
      }
    }
    for (let r = readStart[t]!; r < readStart[t + 1]!; r++) {
      if (readKey[r] === NO_KEY) continue;
      for (let i = 1; i < seen.length && budget.stepsLeft > 0; i++) {
        budget.stepsLeft--;
        const other = seen[i]!;
        if (
          other !== readWriter[r] &&
          writes(observations, other, readKey[r]!) &&
          !emit(other, readWriter[r]!, t, readKey[r]!)
        )
          return;
      }
    }
  }
}
