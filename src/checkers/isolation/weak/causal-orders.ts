import { firstAtLeast } from '../../../support/binary-search.ts';
import { groupBy } from '../../../support/group-by.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { type Dependencies, INITIAL } from '../dependencies.ts';
import { sortByKey } from '../sort-by-key.ts';
import { membersOf } from '../transactions.ts';
import { NO_KEY, writes, type EmitOrder, type Observations } from './views.ts';

const CLOCK_ENTRIES_PER_STEP = 16;
/** Sized so that a batch's clocks stay in the CPU cache while each session is checked against them. */
const BATCH_READS = 256;

/**
 * Emits the orders that causal consistency with sessions forces (AWDIT, PLDI 2025). Computes vector clocks over
 * sessions, in an order that respects sessions and reads. Every read must see, for each session, the last visible
 * writer of its key or a later one. O(n k log n) for k sessions. Stops when the budget is spent, and emits nothing if
 * sessions and reads are cyclic.
 */
export function emitCausalOrders(
  observations: Observations,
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

interface Sessions {
  readonly count: number;
  /** The transactions that took effect, session by session. A transaction's rank is its position here. */
  readonly byRank: Int32Array;
  readonly rank: Int32Array;
  /** The session of each rank. */
  readonly sessionAt: Int32Array;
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
function visibilityOrder({ readStart, readWriter }: Observations, sessions: Sessions): Int32Array | undefined {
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
function computeClocks({ readStart, readWriter }: Observations, sessions: Sessions, order: Int32Array) {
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
export function emitCausalOrdersWithoutSessions(observations: Observations, budget: StepBudget, emit: EmitOrder): void {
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
